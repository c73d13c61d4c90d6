# A second region, us, of three core nodes. It goes into another Kubernetes
# cluster than kubernetes.yaml, together with kubernetes-outside.yaml.
# docs/INSTALL.md has the steps.
#
# Replace registry.example/causeway:VERSION by your image, and
# us.causeway.example by a DNS name of this cluster's Service causeway-edges.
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
  # Pods give the nodes their names, which must differ from those of other regions.
  name: causeway-us
spec:
  # The number of core nodes is chosen when the region is made.
  replicas: 3
  serviceName: causeway
  podManagementPolicy: Parallel
  # An update goes on to the next node when this one has been ready for so long.
  minReadySeconds: 10
  selector:
    matchLabels: {app: causeway}
  template:
    metadata:
      labels: {app: causeway}
    spec:
      # At SIGTERM a core node hands its streams and edges to the others, and
      # ends within 10 s. It needs no preStop hook.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsUser: 10001
        runAsGroup: 10001
        runAsNonRoot: true
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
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
            # Used only by a node that has not joined yet.
            - name: CAUSEWAY_INVITATION
              valueFrom:
                secretKeyRef: {name: causeway-invitation, key: line, optional: true}
          command: ["/causeway", "core"]
          args:
            - --node=$(POD_NAME)
            - --data=/data/core
            - --api=127.0.0.1:7001
            - --nats=0.0.0.0:7201
            # The same spelling as in --peers, by which the node knows itself. The node
            # waits until the name resolves.
            - --cluster=$(POD_NAME).causeway:7301
            - --peers=causeway-us-0.causeway:7301,causeway-us-1.causeway:7301,causeway-us-2.causeway:7301
            # Where other regions, and edges that fail over, reach port 7201.
            - --advertise=us.causeway.example
          ports:
            - {name: nats, containerPort: 7201}
            - {name: cluster, containerPort: 7301}
          # The API is on loopback, which the kubelet does not reach: ask from
          # inside. No quorum is no reason to be restarted.
          livenessProbe:
            exec: {command: ["/causeway", "status", "--json", "--node", "http://127.0.0.1:7001"]}
            initialDelaySeconds: 30
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          # Ready is a node with a quorum that has read its streams.
          readinessProbe:
            exec: {command: ["/causeway", "status", "--ready", "--node", "http://127.0.0.1:7001"]}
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
