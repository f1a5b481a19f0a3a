# Three servers, each with a volume. They need service.yaml, too.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: concord
spec:
  serviceName: concord
  replicas: 3
  podManagementPolicy: Parallel # the first start needs all three; updates are still rolling
  selector:
    matchLabels:
      app: concord
  template:
    metadata:
      labels:
        app: concord
    spec:
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: concord
      containers:
        - name: concord
          image: registry.example/concord:0.8.0
          env:
            - name: CONCORD_MEMBER
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: CONCORD_MEMBERS
              value: concord-0=concord-0.concord:7800,concord-1=concord-1.concord:7800,concord-2=concord-2.concord:7800
            - name: CONCORD_LISTEN
              value: 0.0.0.0:7800
            - name: CONCORD_DIRECTORY
              value: /var/lib/concord
            - name: CONCORD_PLAINTEXT # the network policy restricts access
              value: allowed
            - name: CONCORD_ADMIN
              value: 127.0.0.1:7900
            - name: CONCORD_JAVA_OPTS # the last two shorten DNS caching, because pod addresses change
              value: -XX:MaxRAMPercentage=60 -Dsun.net.inetaddr.ttl=1 -Dnetworkaddress.cache.ttl=1
          ports:
            - name: concord
              containerPort: 7800
          startupProbe:
            exec:
              command: [curl, -fsS, "http://127.0.0.1:7900/health/live"]
            timeoutSeconds: 5
            periodSeconds: 2
            failureThreshold: 300
          readinessProbe:
            exec:
              command: [curl, -fsS, "http://127.0.0.1:7900/health/ready"]
            timeoutSeconds: 5
            periodSeconds: 5
          livenessProbe:
            exec:
              command: [curl, -fsS, "http://127.0.0.1:7900/health/live"]
            timeoutSeconds: 5
            periodSeconds: 10
            failureThreshold: 6
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: tmp
              mountPath: /tmp
            - name: data
              mountPath: /var/lib/concord
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
