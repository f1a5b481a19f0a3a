# An application whose instances are the members: there are no servers.
apiVersion: v1
kind: Service
metadata:
  name: shop-members
spec:
  clusterIP: None # headless, for a DNS name per pod: shop-0.shop-members
  publishNotReadyAddresses: true # the instances discover each other before they are ready
  selector:
    app: shop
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
kind: StatefulSet
metadata:
  name: shop
spec:
  serviceName: shop-members
  replicas: 3
  podManagementPolicy: Parallel # the first start needs all three; updates are still rolling
  selector:
    matchLabels:
      app: shop
  template:
    metadata:
      labels:
        app: shop
    spec:
      terminationGracePeriodSeconds: 60
      topologySpreadConstraints: # so that the loss of one node does not cost the quorum
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: shop
      containers:
        - name: shop
          image: registry.example/shop:1.0.0
          env:
            - name: CONCORD_MEMBER
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: CONCORD_MEMBERS
              value: shop-0=shop-0.shop-members:7800,shop-1=shop-1.shop-members:7800,shop-2=shop-2.shop-members:7800
            - name: CONCORD_LISTEN
              value: 0.0.0.0:7800
            - name: CONCORD_PLAINTEXT # the network policy restricts access
              value: allowed
            - name: JAVA_TOOL_OPTIONS # shortens DNS caching, because pod addresses change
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
