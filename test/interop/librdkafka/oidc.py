"""Logs in with a token that librdkafka fetches itself (method=oidc). Prints the topics, or why the login failed."""
import json
import sys
import time

from confluent_kafka import KafkaException, Producer

bootstrap, endpoint, audience = sys.argv[1:]
reasons = []
client = Producer({
    'bootstrap.servers': bootstrap, 'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'OAUTHBEARER',
    'sasl.oauthbearer.method': 'oidc', 'sasl.oauthbearer.token.endpoint.url': endpoint,
    'sasl.oauthbearer.client.id': 'alice', 'sasl.oauthbearer.client.secret': 'secret',
    'sasl.oauthbearer.scope': audience, 'error_cb': lambda error: reasons.append(error.str())})
topics = None
end = time.time() + 15
while topics is None and not any('authentication' in reason for reason in reasons) and time.time() < end:
    client.poll(0.2)
    try:
        topics = sorted(client.list_topics(timeout=2).topics)
    except KafkaException:
        pass
print(json.dumps({'topics': topics, 'reasons': reasons}))
