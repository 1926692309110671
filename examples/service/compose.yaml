# Stop this with "docker compose stop". After "docker compose down", new containers get new volumes, and go back to
# the last backup. The old volumes stay on the machine, with all data and the secret. "down --volumes" also deletes the backups.
services:
  app:
    build: .
    environment:
      # The name of the service has the addresses of all its containers.
      PEERS: app:7600
      VOTERS: "3"
      BACKUPS: /backups/app
      ASPEN_SECRET: ${ASPEN_SECRET:?create it once with "openssl rand -hex 32", and keep it in .env}
    deploy:
      replicas: 3
    # A volume without a name belongs to one container. A named one is shared by all.
    volumes:
      - /data
      - backups:/backups
    ports:
      - 127.0.0.1::8080
    healthcheck:
      test: [CMD, node, -e, "fetch('http://127.0.0.1:8080/ready').then(({ ok }) => process.exit(ok ? 0 : 1))"]
      interval: 5s
      timeout: 5s
      # A new instance first fetches or restores all data.
      start_period: 15m
    # This covers 10 s for the last requests, and 30 s for Aspen's close.
    stop_grace_period: 40s
    restart: unless-stopped
  worker:
    build: .
    command: [node, worker.ts]
    environment:
      PEERS: app:7600
      ASPEN_SECRET: ${ASPEN_SECRET}
    deploy:
      replicas: 2
    # Compose then also stops the workers first, so they can finish their jobs.
    depends_on:
      app: { condition: service_healthy }
    # This covers 20 s for the last jobs.
    stop_grace_period: 30s
    restart: unless-stopped
volumes:
  backups:
