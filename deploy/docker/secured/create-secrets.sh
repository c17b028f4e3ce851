#!/bin/sh
# Generates a new CA, certificate and admin password for the secured brokers in docker-compose.yml.
# Clients on this machine log in with secrets/admin.properties. Requires OpenSSL 3.
set -eu
umask 077
mkdir "$(dirname "$0")/secrets"
cd "$(dirname "$0")/secrets"
mkdir brokers
openssl req -x509 -newkey rsa:2048 -nodes -days 3650 -subj '/CN=Gregor CA' -keyout ca.key -out brokers/ca.pem 2>/dev/null
openssl req -x509 -CA brokers/ca.pem -CAkey ca.key -extensions usr_cert -newkey rsa:2048 -nodes -days 365 -subj '/CN=broker' \
  -addext 'subjectAltName=DNS:secured-1,DNS:secured-2,DNS:secured-3,DNS:localhost,IP:127.0.0.1' \
  -keyout broker.key -out broker.crt 2>/dev/null
cat broker.key broker.crt > brokers/broker.pem
rm broker.key broker.crt
password=$(openssl rand -hex 16)
echo "admin=$password" > brokers/passwords.properties
cat > admin.properties <<END
bootstrap.servers=127.0.0.1:39092,127.0.0.1:39093,127.0.0.1:39094
security.protocol=SASL_SSL
ssl.truststore.location=$PWD/brokers/ca.pem
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="$password";
END
# The containers read these files as a different user. On the host, the parent directory keeps other users out.
chmod -R a+rX brokers
echo "Clients log in with $PWD/admin.properties"
