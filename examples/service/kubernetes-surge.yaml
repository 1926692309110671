# Use this instead of kubernetes.yaml if an update must start each new pod before it stops an old one.
# The data lives only in the running pods. If you scale to zero, or delete all pods at once, it goes back to the last
# backup. Without the secret app-backups, ALL OF IT IS LOST.
apiVersion: v1
kind: Service
metadata:
  name: app
spec:
  selector: { app: app }
  ports:
    - { name: http, port: 80, targetPort: http }
---
# This name has the addresses of all pods, which must find each other before they are ready and while they stop.
apiVersion: v1
kind: Service
metadata:
  name: app-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: app }
  ports:
    - { name: aspen, port: 7600 }
---
# A drain evicts the next pod only when the last one's replacement is ready.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: app
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: app }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: app
spec:
  replicas: 3
  strategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  selector:
    matchLabels: { app: app }
  template:
    metadata:
      labels: { app: app }
    spec:
      # This covers 5 s for preStop, 10 s for the last requests, and 30 s for Aspen's close.
      terminationGracePeriodSeconds: 45
      securityContext:
        { runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch }
      # The failure of one machine should cost one instance.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: app }
      containers:
        - name: app
          # Load the image into the machines, or push it to your own registry, name it here, and remove imagePullPolicy.
          image: aspen-service:1
          imagePullPolicy: Never
          env:
            - { name: PEERS, value: "app-peers:7600" }
            - { name: VOTERS, value: "3" }
            - name: ASPEN_SECRET
              valueFrom: { secretKeyRef: { name: app, key: secret } }
          # This secret has BACKUPS and the AWS_* variables. Without it, nothing is backed up or restored.
          envFrom:
            - secretRef: { name: app-backups, optional: true }
          ports:
            - { name: http, containerPort: 8080 }
            - { name: aspen, containerPort: 7600 }
          # There is no liveness probe: an instance that fails ends by itself, and one that waits for the others
          # must keep running.
          readinessProbe:
            httpGet: { path: /ready, port: http }
            periodSeconds: 2
            timeoutSeconds: 3
          # Kubernetes stops a pod without waiting for proxies to remove it. This hook delays SIGTERM to give them time.
          lifecycle:
            preStop:
              exec: { command: [sleep, "5"] }
          resources:
            requests: { cpu: 250m, memory: 512Mi }
          volumeMounts:
            - { name: data, mountPath: /data }
      volumes:
        - { name: data, emptyDir: {} }
