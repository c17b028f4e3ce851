# The names of the pods: gregor-0.gregor-headless …
apiVersion: v1
kind: Service
metadata:
  name: gregor-headless
  labels:
    app.kubernetes.io/name: gregor
spec:
  clusterIP: None
  # Brokers find each other before they are ready: the quorum has to form first.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: gregor
  ports:
    - name: kafka
      port: 9092
      targetPort: kafka
    - name: peers
      port: 19092
      targetPort: peers
---
# Where clients begin: any broker that is ready. It then names the others by the addresses that they advertise.
apiVersion: v1
kind: Service
metadata:
  name: gregor
  labels:
    app.kubernetes.io/name: gregor
spec:
  selector:
    app.kubernetes.io/name: gregor
  ports:
    - name: kafka
      port: 9092
      targetPort: kafka
    - name: http
      port: 9644
      targetPort: admin
