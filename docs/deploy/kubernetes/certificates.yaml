# A dedicated CA, the certificates of the servers and one application, and the access file. Needs cert-manager.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: concord-root
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: concord-authority
spec:
  isCA: true
  commonName: concord-authority
  secretName: concord-authority
  duration: 87600h # ten years, because members and clients that trust this CA would reject a renewed one
  privateKey:
    algorithm: ECDSA
    size: 256
  issuerRef:
    name: concord-root
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: concord
spec:
  ca:
    secretName: concord-authority
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: concord-servers
spec:
  secretName: concord-servers
  dnsNames: # the hosts of CONCORD_MEMBERS
    - concord-0.concord
    - concord-1.concord
    - concord-2.concord
  usages: [server auth, client auth]
  privateKey:
    algorithm: ECDSA
    size: 256
  issuerRef:
    name: concord
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: concord-shop
spec:
  secretName: concord-shop
  dnsNames: [shop] # the name in the access file
  usages: [client auth]
  privateKey:
    algorithm: ECDSA
    size: 256
  issuerRef:
    name: concord
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: concord-access
data:
  access: |
    # WHO                           ROLES              CACHES
    certificate  shop               read,write,admin   *
    certificate  concord-0.concord  read,write,admin   *   # the home shard's servers, which are clients of added shards
    certificate  concord-b-0.concord-b  admin          *   # one line for each added shard, whose servers announce their addresses
