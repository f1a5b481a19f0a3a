# An application that uses the servers as a client.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: 2
  selector:
    matchLabels:
      app: shop
  template:
    metadata:
      labels:
        app: shop
        concord-client: "true" # required by the network policy
    spec:
      containers:
        - name: shop
          image: registry.example/shop:1.0.0
          env:
            - name: CONCORD_SERVERS
              value: concord-0.concord:7800,concord-1.concord:7800,concord-2.concord:7800
            - name: JAVA_TOOL_OPTIONS # shortens DNS caching, because pod addresses change
              value: -Dsun.net.inetaddr.ttl=1 -Dnetworkaddress.cache.ttl=1
