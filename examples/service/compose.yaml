# Stop this with "docker compose stop". After "docker compose down", new containers get new volumes, and start without data.
# The old volumes then stay on the machine, with all data and the secret, unless you add --volumes.
services:
  app:
    build: .
    environment:
      # The name of the service has the addresses of all its containers.
      PEERS: app:7600
      VOTERS: "3"
      ASPEN_SECRET: ${ASPEN_SECRET:?create it once with "openssl rand -hex 32", and keep it in .env}
    deploy:
      replicas: 3
    # A volume without a name belongs to one container. A named one would be shared by all.
    volumes:
      - /data
    ports:
      - 127.0.0.1::8080
    healthcheck:
      test: [CMD, node, -e, "fetch('http://127.0.0.1:8080/ready').then(({ ok }) => process.exit(ok ? 0 : 1))"]
      interval: 5s
      timeout: 5s
      # A new instance first fetches all data.
      start_period: 15m
    # This covers 10 s for the last requests, and 30 s for Aspen's close.
    stop_grace_period: 40s
    restart: unless-stopped
