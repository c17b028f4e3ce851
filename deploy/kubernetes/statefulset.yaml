# Three brokers, all quorum voters, each on its own node with its own volume.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: gregor
  labels:
    app.kubernetes.io/name: gregor
spec:
  serviceName: gregor-headless
  replicas: 3
  # The first start needs all voters running at the same time. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  # Gives clients time to find the restarted broker before a rollout stops the next one.
  minReadySeconds: 30
  selector:
    matchLabels:
      app.kubernetes.io/name: gregor
  template:
    metadata:
      labels:
        app.kubernetes.io/name: gregor
      annotations:
        prometheus.io/scrape: 'true'
        prometheus.io/port: '9644'
        prometheus.io/path: /metrics
    spec:
      # Allows enough time for a graceful shutdown, which transfers leadership and then flushes every log.
      terminationGracePeriodSeconds: 60
      # The broker must not be PID 1, because the watchdog cannot kill PID 1 from inside the container.
      shareProcessNamespace: true
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: gregor
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: gregor
      containers:
        - name: broker
          image: gregor
          imagePullPolicy: IfNotPresent
          command: ['sh', '/etc/gregor/start.sh']
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: GREGOR_LOG_FORMAT
              value: json
          ports:
            - name: kafka
              containerPort: 9092
            - name: peers
              containerPort: 19092
            - name: admin
              containerPort: 9644
          # The admin server responds before the logs are opened, so only a hung process fails these two probes.
          startupProbe:
            httpGet:
              path: /healthz
              port: admin
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 30
          livenessProbe:
            httpGet:
              path: /healthz
              port: admin
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # The next pod can be stopped as soon as this pod is ready, so readiness must wait for the broker to catch up.
          readinessProbe:
            httpGet:
              path: /caught-up
              port: admin
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          resources:
            requests:
              cpu: 500m
              memory: 512Mi
            limits:
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ['ALL']
          volumeMounts:
            - name: data
              mountPath: /var/lib/gregor
            - name: config
              mountPath: /etc/gregor
              readOnly: true
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: config
          configMap:
            name: gregor
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ['ReadWriteOnce']
        resources:
          requests:
            storage: 20Gi
