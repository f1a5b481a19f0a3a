# An application whose instances are the members, in any number, without servers, persistent volumes or stable names.
apiVersion: v1
kind: Service
metadata:
  name: shop-members
spec:
  clusterIP: None # headless: resolves to the addresses of all instances
  publishNotReadyAddresses: true # the instances discover each other before they are ready
  selector:
    app: shop
    concord-member: "true" # leaves out pods of an earlier version that has no Concord
  ports:
    - name: concord
      port: 7800
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: shop
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shop
spec:
  podSelector:
    matchLabels:
      app: shop
  policyTypes: [Ingress]
  ingress:
    - ports: # open to all
        - port: 8080
    - from: # members only
        - podSelector:
            matchLabels:
              app: shop
      ports:
        - port: 7800
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: 3 # scale up at any time; scale down one at a time
  minReadySeconds: 5
  strategy:
    rollingUpdate: # a new instance has all data before an old one stops
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app: shop
  template:
    metadata:
      labels:
        app: shop
        concord-member: "true"
    spec:
      terminationGracePeriodSeconds: 60
      topologySpreadConstraints: # so that the loss of one node does not cost the quorum
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: shop
          matchLabelKeys: [pod-template-hash] # counts only the pods of the same rollout
      containers:
        - name: shop
          image: registry.example/shop:1.0.0
          env:
            - name: CONCORD_MEMBERS_DNS
              value: shop-members:7800
            - name: CONCORD_MEMBERS_COUNT # a new instance waits up to 30 s for this many addresses
              value: "3"
            - name: CONCORD_MEMBERS_VOTERS # further instances are learners, which do not vote
              value: "3"
            - name: CONCORD_LISTEN
              value: 0.0.0.0:7800
            - name: CONCORD_PLAINTEXT # the network policy restricts access
              value: allowed
            - name: JAVA_TOOL_OPTIONS # shortens DNS caching, so that new members are found
              value: -Dsun.net.inetaddr.ttl=1 -Dnetworkaddress.cache.ttl=1
          ports:
            - name: http
              containerPort: 8080
            - name: concord
              containerPort: 7800
          readinessProbe:
            httpGet:
              port: http
              path: /actuator/health
            timeoutSeconds: 5
          resources:
            requests:
              memory: 1Gi
            limits:
              memory: 1Gi
          volumeMounts:
            - name: shm
              mountPath: /dev/shm
      volumes:
        - name: shm # keeps the temporary log and snapshots off the node's disk; counts towards the memory limit
          emptyDir:
            medium: Memory
