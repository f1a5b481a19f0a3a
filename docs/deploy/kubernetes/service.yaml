# Shared by all server manifests: the headless Service, the disruption budget and the network policy.
apiVersion: v1
kind: Service
metadata:
  name: concord
spec:
  clusterIP: None # headless, for a DNS name per pod: concord-0.concord
  publishNotReadyAddresses: true # the servers discover each other before they are ready
  selector:
    app: concord
  ports:
    - name: concord
      port: 7800
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: concord
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: concord
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: concord
spec:
  podSelector:
    matchLabels:
      app: concord
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app: concord
        - podSelector:
            matchLabels:
              concord-client: "true"
      ports:
        - port: 7800
        - port: 7900
