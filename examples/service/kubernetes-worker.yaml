# Apply this next to either of the other manifests. Workers hold no data and no vote, so any number of them may stop.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: worker
spec:
  replicas: 2
  selector:
    matchLabels: { app: worker }
  template:
    metadata:
      labels: { app: worker }
    spec:
      # This covers 20 s for the last jobs.
      terminationGracePeriodSeconds: 30
      securityContext: { runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000 }
      containers:
        - name: worker
          image: aspen-service:1
          imagePullPolicy: Never
          command: [node, worker.ts]
          env:
            - { name: PEERS, value: "app-peers:7600" }
            - name: ASPEN_SECRET
              valueFrom: { secretKeyRef: { name: app, key: secret } }
          resources:
            requests: { cpu: 100m, memory: 128Mi }
