# Aspen is in no registry. "npm pack --allow-git=all git+file:///path/to/aspen" writes the tarball into this folder.
FROM node:26-bookworm-slim
WORKDIR /app
COPY aspen-*.tgz ./
# Only backups in S3 need the client of AWS.
RUN npm init --yes && npm pkg set type=module && npm install --ignore-scripts @aws-sdk/client-s3@3.1204.0 ./aspen-*.tgz \
  && npm cache clean --force \
  && install --directory --owner=node --group=node /data /backups
COPY server.ts worker.ts ./
# The data is in a folder of the volume, because the volume itself may belong to root.
ENV DATA=/data/aspen LISTEN=:7600 PORT=8080
USER node
# No shell and no npm stands in between, so the program itself gets SIGTERM.
CMD ["node", "server.ts"]
