# An example: a core of three nodes and one edge beside its application.
# It needs Kubernetes 1.29 or later.
#
# Replace registry.example/causeway:VERSION by the image of a release
# (docs/operate/install.md) in a registry of your own.
#
# There are no credentials yet. The core has to listen on the pods' addresses,
# so it says --insecure, and the NetworkPolicy below decides who reaches it: it
# needs a network plug-in that enforces policies. The edge listens on loopback
# only, where the other containers of its pod reach it. Edges outside of the
# Kubernetes cluster: kubernetes-outside.yaml.
---
apiVersion: v1
kind: Service
metadata:
  name: causeway
  labels: {app: causeway}
spec:
  clusterIP: None
  # Nodes must find each other before there is a quorum.
  publishNotReadyAddresses: true
  selector: {app: causeway}
  ports:
    - {name: nats, port: 7201}
    - {name: cluster, port: 7301}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: causeway
spec:
  # The number of core nodes is chosen when the cluster is made.
  replicas: 3
  serviceName: causeway
  # No node is ready without a quorum, so all pods must start at once.
  podManagementPolicy: Parallel
  # A rolling update would stop a second node while one is down, and so take the
  # quorum away. After a change, kubernetes-rollout.sh replaces the pods. The null
  # removes a default that Kubernetes has stored for an earlier manifest.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  # A rollout goes on to the next node when this one has been ready for so long.
  minReadySeconds: 10
  selector:
    matchLabels: {app: causeway}
  template:
    metadata:
      labels: {app: causeway}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "7501"}
    spec:
      # At SIGTERM a core node hands its streams and edges to the others, and
      # ends within 10 s, or 35 s if models are answering. It needs no preStop hook.
      terminationGracePeriodSeconds: 55
      securityContext:
        runAsUser: 10001
        runAsGroup: 10001
        runAsNonRoot: true
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: causeway}
      containers:
        - name: causeway
          image: registry.example/causeway:VERSION
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
          command: ["/causeway", "core"]
          args:
            - --node=$(POD_NAME)
            - --data=/data/core
            - --api=127.0.0.1:7001
            # Only probes and metrics. The NetworkPolicy below decides who reaches them.
            - --monitor=0.0.0.0:7501
            - --nats=0.0.0.0:7201
            # The node waits until the name resolves.
            - --cluster=$(POD_NAME).causeway:7301
            - --peers=causeway-0.causeway:7301,causeway-1.causeway:7301,causeway-2.causeway:7301
            - --insecure
          ports:
            - {name: nats, containerPort: 7201}
            - {name: cluster, containerPort: 7301}
            - {name: monitor, containerPort: 7501}
          # This answers from the first moment: while the node migrates its data, waits
          # for Vault or has no quorum. So there is no need for a startup probe.
          livenessProbe:
            httpGet: {path: /healthz, port: monitor}
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          # Ready is a node with a quorum that has read its streams.
          readinessProbe:
            httpGet: {path: /readyz, port: monitor}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: 500m, memory: 512Mi}
            # The node sees the limit and bounds its clients by it.
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        # Block storage. Not a network file system.
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 40Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: causeway
spec:
  maxUnavailable: 1
  # Without a quorum no pod is ready, and a drain would wait for ever.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: causeway}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: causeway
spec:
  podSelector:
    matchLabels: {app: causeway}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: causeway}
      ports:
        - {port: 7201}
        - {port: 7301}
    - from:
        - podSelector:
            matchLabels: {causeway: edge}
      ports:
        - {port: 7201}
    - from:
        # The namespace of Prometheus.
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring}
      ports:
        - {port: 7501}
---
apiVersion: v1
kind: Service
metadata:
  name: desk
spec:
  clusterIP: None
  selector: {app: desk}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: desk
spec:
  # Each pod is an edge of its own: desk-0, desk-1, … Before scaling down wait for
  # a backlog of zero: what an edge has not sent stays on its volume.
  replicas: 1
  serviceName: desk
  selector:
    matchLabels: {app: desk}
  template:
    metadata:
      labels: {app: desk, causeway: edge}
    spec:
      # The application stops first, and the edge gets the time that is left.
      terminationGracePeriodSeconds: 85
      securityContext:
        runAsUser: 10001
        runAsGroup: 10001
        runAsNonRoot: true
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        # A sidecar: the edge starts before the application, and stops after it.
        - name: causeway
          restartPolicy: Always
          image: registry.example/causeway:VERSION
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
          command: ["/causeway", "edge"]
          args:
            - --node=$(POD_NAME)
            - --data=/data/edge
            - --api=127.0.0.1:7101
            - --monitor=127.0.0.1:7501
            - --core=nats://causeway-0.causeway:7201,nats://causeway-1.causeway:7201,nats://causeway-2.causeway:7201
            - --spaces=default
          # The kubelet does not reach loopback, so these probes ask from inside.
          # The application starts when the edge is ready, however long that takes.
          startupProbe:
            exec: {command: ["/causeway", "status", "--ready", "--node", "http://127.0.0.1:7501"]}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 1000000000
          livenessProbe:
            exec: {command: ["/causeway", "status", "--alive", "--node", "http://127.0.0.1:7501"]}
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          # Ready is an edge that takes writes, with or without the core.
          readinessProbe:
            exec: {command: ["/causeway", "status", "--ready", "--node", "http://127.0.0.1:7501"]}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
      containers:
        # The application asks http://127.0.0.1:7101. The edge admits it because both have the
        # pod's runAsUser. If you give it another user ID, add --accounts=ID to the edge's args.
        - name: application
          image: registry.example/your-application:VERSION
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 8Gi}
