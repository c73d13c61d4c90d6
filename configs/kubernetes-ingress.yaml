# A way in on port 443 for edges outside of the Kubernetes cluster, beside kubernetes.yaml.
#
# The core nodes need certificates and the argument --websocket=0.0.0.0:7202. Invite
# edges with --at wss://core.example.com/causeway. See docs/operate/network.md.
---
apiVersion: v1
kind: Service
metadata:
  name: causeway-websocket
  labels: {app: causeway}
spec:
  # Any core node will do. One that is not ready gets no new edges.
  selector: {app: causeway}
  ports:
    - {name: http, port: 7202}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: causeway
spec:
  ingressClassName: nginx
  tls:
    - hosts: [core.example.com]
      secretName: core-example-com
  rules:
    - host: core.example.com
      http:
        paths:
          - path: /causeway
            pathType: Exact
            backend:
              service:
                name: causeway-websocket
                port: {name: http}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: causeway-websocket
spec:
  podSelector:
    matchLabels: {app: causeway}
  policyTypes: [Ingress]
  ingress:
    - from:
        # The namespace of the ingress controller.
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: ingress-nginx}
      ports:
        - {port: 7202}
