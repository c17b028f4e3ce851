# Gives each pod a DNS name, such as gregor-0.gregor-headless.
apiVersion: v1
kind: Service
metadata:
  name: gregor-headless
  labels:
    app.kubernetes.io/name: gregor
spec:
  clusterIP: None
  # Brokers must find each other before they are ready, because the quorum has to form first.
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
# The bootstrap address for clients. Connections are routed to any ready broker, which returns the advertised addresses
# of all brokers.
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
