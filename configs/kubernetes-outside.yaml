# A way in for edges outside of the Kubernetes cluster, beside kubernetes.yaml.
#
# Apply it only after "causeway cluster secure" (docs/operate/install.md): before that,
# whoever reaches the port reads and writes everything.
---
apiVersion: v1
kind: Service
metadata:
  name: causeway-edges
  labels: {app: causeway}
spec:
  # Without load balancers: NodePort, and the address of a machine.
  type: LoadBalancer
  # Any core node will do. One that is not ready gets no new edges.
  selector: {app: causeway}
  ports:
    - {name: nats, port: 7201, targetPort: nats}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: causeway-edges
spec:
  podSelector:
    matchLabels: {app: causeway}
  policyTypes: [Ingress]
  ingress:
    - from:
        - ipBlock: {cidr: 0.0.0.0/0}
        - ipBlock: {cidr: "::/0"}
      ports:
        - {port: 7201}
