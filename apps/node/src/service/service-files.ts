/** Files with which a supervisor runs the node. They are printed for the user to read, change and store. */
import { AspenError } from "@aspenjs/runtime";
import { Argument, type Command } from "commander";
import type { BackupOptions } from "../node-options.ts";
import type { SettingValues } from "../settings/settings.ts";

export const SUPERVISORS = ["systemd", "docker", "kubernetes"] as const;
export type Supervisor = (typeof SUPERVISORS)[number];

export interface ProgramPlace {
  /** The path of the Node.js executable. */
  readonly node: string;
  readonly script: string;
  readonly version: string;
}

/**
 * How long the supervisor waits for a node to stop. A node needs only seconds, and the rest is a margin for a slow
 * disk.
 */
const STOP_SECONDS = 60;
const PORT = 7_600;
const READY_FILE = "/tmp/ready";
const PORT_CHECK = `require("net").connect(${PORT}).on("connect",()=>process.exit()).on("error",()=>process.exit(1))`;

/** The settings that each file has, apart from those of backups and of a pod's own address. */
export const SERVICE_SETTINGS: Readonly<Record<Supervisor, Partial<SettingValues>>> = {
  systemd: { dataDir: "/var/lib/aspen", listen: [`:${PORT}`], secretFile: "/etc/aspen/cluster.secret" },
  docker: { dataDir: "/var/lib/aspen", listen: [`:${PORT}`] },
  kubernetes: { dataDir: "/var/lib/aspen/data", listen: [`:${PORT}`], foundingNodes: 3, readyFile: READY_FILE },
};

export function addServiceCommand(program: Command, onChosen: (supervisor: Supervisor) => void): void {
  program
    .command("service")
    .description("print a file that runs the node with systemd, docker or kubernetes")
    .addArgument(new Argument("<supervisor>", "the service manager").choices(SUPERVISORS))
    .usage("systemd|docker|kubernetes")
    .addHelpText("after", "\nExamples:\n  aspen-node service systemd > aspen-node.service")
    .action(onChosen);
}

export function serviceFile(supervisor: Supervisor, place: ProgramPlace, backups?: BackupOptions): string {
  if (supervisor === "systemd") return systemdUnit(place, backups);
  return supervisor === "docker" ? dockerfile(place) : kubernetesManifest(place);
}

const IN_HOME = /^\/(home|root|run\/user)(\/|$)/;
const TEMPORARY = /^(\/var)?\/tmp(\/|$)/;

const PRIVATE_PLACE_NOTE = `# WARNING: ExecStart names a home directory or a temporary one, which the service usually cannot read. Install Node.js
# and Aspen for all users (npm install --global), and print this file again with that installation.
`;

function systemdUnit({ node, script }: ProgramPlace, backups: BackupOptions | undefined): string {
  const isInHome = [node, script, backups?.to ?? ""].some((path) => IN_HOME.test(path));
  const isHidden = [node, script].some((path) => IN_HOME.test(path) || TEMPORARY.test(path));
  return `${isHidden ? PRIVATE_PLACE_NOTE : ""}# Write this to /etc/systemd/system/aspen-node.service. Before the first start:
#   useradd --system --user-group --home-dir /var/lib/aspen --shell /usr/sbin/nologin aspen
#   install -d -o aspen -g aspen -m 700 /etc/aspen
#   install -o aspen -g aspen -m 600 cluster.secret /etc/aspen/cluster.secret    # the same on all nodes
#   systemctl daemon-reload && systemctl enable --now aspen-node
# Other settings: "aspen-node --print-config > /etc/aspen/aspen-node.toml", and --config /etc/aspen/aspen-node.toml below.
[Unit]
Description=Aspen node
Wants=network-online.target
After=network-online.target remote-fs.target

[Service]
Type=notify
NotifyAccess=all
User=aspen
Group=aspen
ExecStart=${quotedWord(node)} ${quotedWord(script)} --data-dir /var/lib/aspen --secret-file /etc/aspen/cluster.secret --listen :${PORT}${backupFlags(backups)}
ExecReload=/bin/kill -HUP $MAINPID
KillMode=mixed
TimeoutStopSec=${STOP_SECONDS}
# A start checks the whole log.
TimeoutStartSec=15min
# After an error of its disk or its data, a node must not start again without an operator. It ends with exit code 1 then.
Restart=on-abnormal
RestartSec=1
LimitNOFILE=65536
StateDirectory=aspen
StateDirectoryMode=0700
WorkingDirectory=/var/lib/aspen
UMask=0077
CapabilityBoundingSet=
LockPersonality=yes
NoNewPrivileges=yes
PrivateDevices=yes
PrivateTmp=yes
ProtectClock=yes
ProtectControlGroups=yes
ProtectHome=${isInHome ? "read-only" : "yes"}
ProtectHostname=yes
ProtectKernelLogs=yes
ProtectKernelModules=yes
ProtectKernelTunables=yes
ProtectSystem=strict
${backupAccess(backups)}
RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX AF_NETLINK
RestrictNamespaces=yes
RestrictRealtime=yes
RestrictSUIDSGID=yes
SystemCallArchitectures=native
SystemCallFilter=@system-service
# Node.js probes for features such as memory protection keys. A refusal must not kill it.
SystemCallErrorNumber=EPERM

[Install]
WantedBy=multi-user.target
`;
}

function backupFlags(backups: BackupOptions | undefined): string {
  const { to, everyMs, keep, restore } = backups ?? {};
  return Object.entries({ to, "every-ms": everyMs, keep, restore })
    .map(([name, value]) => (value === undefined ? "" : ` --backups-${name} ${quotedWord(String(value))}`))
    .join("");
}

/** Returns the lines that let the service write its backups. @throws AspenError `invalid_request` */
function backupAccess(backups: BackupOptions | undefined): string {
  if (backups === undefined) return "# A directory in backups-to needs the line ReadWritePaths=-DIRECTORY here.";
  const { to } = backups;
  if (to.startsWith("s3://")) {
    return "# Put the AWS_* and ASPEN_S3_* variables into this file.\nEnvironmentFile=-/etc/aspen/s3.env";
  }
  if (TEMPORARY.test(to)) {
    const problem = `systemd gives the service its own ${to}, and deletes that at each stop`;
    throw new AspenError("invalid_request", `${problem}; choose another directory for backups-to`);
  }
  // The dash lets the node start while the volume is missing. This setting expands no variables.
  const path = quotedWord(`-${to}`).replaceAll("$$", "$");
  return `# Create this directory for the user aspen before the start.\nReadWritePaths=${path}`;
}

/** Quotes a word for a systemd unit, in which a percent sign starts a specifier, and a dollar sign a variable. */
function quotedWord(word: string): string {
  const escaped = word.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("%", "%%").replaceAll("$", "$$$$");
  return /[\s"'\\]/.test(word) ? `"${escaped}"` : escaped;
}

function imageName(version: string): string {
  return `aspen-node:${version}`;
}

/**
 * Returns a Dockerfile that installs Aspen from the user's own tarball. Aspen is in no registry, so a package of that
 * name there could be from anyone.
 */
function dockerfile({ version }: ProgramPlace): string {
  const tarball = `aspen-${version}.tgz`;
  return `# Save this as Dockerfile in an empty directory, and run there, with the URL from which you installed Aspen:
# npm pack --allow-git=all git+file:///path/to/aspen    # writes ${tarball}
# docker build --tag ${imageName(version)} .
# docker run --detach --name aspen --publish ${PORT}:${PORT} --volume aspen:/var/lib/aspen --stop-timeout ${STOP_SECONDS} \\
#   --read-only --tmpfs /tmp --cap-drop ALL --security-opt no-new-privileges --restart on-failure:3 --ulimit nofile=65536 \\
#   --env ASPEN_SECRET --env ASPEN_ANNOUNCE=/ip4/ADDRESS-OF-THIS-MACHINE/tcp/${PORT} ${imageName(version)}
# ASPEN_SECRET is the secret of the cluster, the same for all nodes. Every setting has such a variable.
# "docker cp aspen:/var/lib/aspen/node.json 1.json" copies what "aspen cluster init" needs to know of a new node.
FROM node:26-bookworm-slim
COPY ${tarball} /opt/
RUN npm install --global --ignore-scripts /opt/${tarball} \\
  && npm cache clean --force \\
  && install --directory --owner=node --group=node --mode=700 /var/lib/aspen
ENV ASPEN_DATA_DIR=/var/lib/aspen ASPEN_LISTEN=:${PORT}
USER node
VOLUME /var/lib/aspen
EXPOSE ${PORT}
HEALTHCHECK --start-period=15m CMD ["node", "-e", ${JSON.stringify(PORT_CHECK)}]
ENTRYPOINT ["aspen-node"]
`;
}

function kubernetesManifest({ version }: ProgramPlace): string {
  return [KUBERNETES_NETWORK, KUBERNETES_PODS, kubernetesContainer(version), KUBERNETES_VOLUMES].join("");
}

const KUBERNETES_NETWORK = `# kubectl create secret generic aspen --from-literal=secret=$(openssl rand -hex 32)
# kubectl apply -f aspen.yaml
# The pods find each other by DNS, and found the cluster.
apiVersion: v1
kind: Service
metadata:
  name: aspen
  labels: { app: aspen }
spec:
  clusterIP: None
  # Nodes have to find each other before they are ready.
  publishNotReadyAddresses: true
  selector: { app: aspen }
  ports:
    - { name: aspen, port: ${PORT}, protocol: TCP }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: aspen
spec:
  # A majority of three nodes.
  minAvailable: 2
  selector:
    matchLabels: { app: aspen }
---
`;

const KUBERNETES_PODS = `apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: aspen
spec:
  serviceName: aspen
  replicas: 3
  # No pod is ready before a majority runs, so they must not wait for each other.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: aspen }
  template:
    metadata:
      labels: { app: aspen }
    spec:
      terminationGracePeriodSeconds: ${STOP_SECONDS}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: aspen }
`;

function kubernetesContainer(version: string): string {
  return `      containers:
        - name: aspen-node
          # The file of "aspen-node service docker" builds this image. Load it into the machines ("kind load docker-image",
          # "minikube image load"), or push it to your own registry, name it here, and remove imagePullPolicy.
          image: ${imageName(version)}
          imagePullPolicy: Never
          args:
            # The folder of the volume belongs to root.
            - --data-dir=/var/lib/aspen/data
            - --listen=:${PORT}
            - --announce=/dns/$(POD_NAME).aspen.$(POD_NAMESPACE).svc.cluster.local/tcp/${PORT}
            - --dns-services=_aspen._tcp.aspen.$(POD_NAMESPACE).svc.cluster.local
            - --founding-nodes=3
            - --ready-file=${READY_FILE}
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: ASPEN_SECRET
              valueFrom: { secretKeyRef: { name: aspen, key: secret } }
          ports:
            - { name: aspen, containerPort: ${PORT} }
          # There is no liveness probe: a node that fails ends by itself, and one without a leader must keep running.
          startupProbe:
            tcpSocket: { port: aspen }
            periodSeconds: 5
            failureThreshold: 180
          # The node renews this file while it has all its data and votes or could. Only then does an update stop the next pod.
          readinessProbe:
            exec:
              command: [sh, -c, "find ${READY_FILE} -newermt '15 seconds ago' | grep -q ."]
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: { cpu: 500m, memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/aspen }
            - { name: temporary, mountPath: /tmp }
`;
}

const KUBERNETES_VOLUMES = `      volumes:
        - name: temporary
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 20Gi }
`;
