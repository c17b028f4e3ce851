# Evict one broker at a time. With two brokers down there is no quorum, and acks=all writes are rejected.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gregor
  labels:
    app.kubernetes.io/name: gregor
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: gregor
