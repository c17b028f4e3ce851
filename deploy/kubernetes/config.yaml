# The configuration shared by all brokers. Each pod derives its own settings from its name: gregor-1 is node 1, and its
# address is gregor-1.gregor-headless.
apiVersion: v1
kind: ConfigMap
metadata:
  name: gregor
  labels:
    app.kubernetes.io/name: gregor
data:
  common.properties: |
    process.roles=broker,controller
    controller.quorum.voters=0@gregor-0.gregor-headless:19092,1@gregor-1.gregor-headless:19092,2@gregor-2.gregor-headless:19092
    listeners=PLAINTEXT://:9092,CONTROLLER://:19092
    controller.listener.names=CONTROLLER
    log.dirs=/var/lib/gregor/log
    default.replication.factor=3
    min.insync.replicas=2
    offsets.topic.replication.factor=3
    transaction.state.log.replication.factor=3
    transaction.state.log.min.isr=2
    share.coordinator.state.topic.replication.factor=3
    share.coordinator.state.topic.min.isr=2
    admin.listener=
    admin.port=9644
    # Anyone who can reach the admin port can use the console, the HTTP interface and the schema registry.
    http.listener.names=PLAINTEXT
  start.sh: |
    set -eu
    ordinal=${HOSTNAME##*-}
    file=${GREGOR_PROPERTIES:-/tmp/server.properties}
    {
      cat "$(dirname "$0")/common.properties"
      echo "node.id=$ordinal"
      echo "advertised.listeners=PLAINTEXT://$HOSTNAME.gregor-headless.$POD_NAMESPACE.svc:9092"
      echo "console.hosts=gregor,gregor.$POD_NAMESPACE,gregor.$POD_NAMESPACE.svc,gregor.$POD_NAMESPACE.svc.cluster.local"
    } > "$file"
    # A pod cannot be stopped to run `gregor recover-quorum`. Instead, if this file exists, the command runs once before
    # the broker starts. The file contains the command's flags.
    request=${GREGOR_VOLUME:-/var/lib/gregor}/recover-quorum
    if [ -e "$request" ]; then
      flags=$(cat "$request")
      rm "$request"
      gregor recover-quorum "$file" $flags || true
    fi
    exec gregor server "$file"
