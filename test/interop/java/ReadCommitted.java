import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Reads a topic as a read_committed consumer. */
final class ReadCommitted {
    private static final long PATIENCE_MS = 60_000;

    private ReadCommitted() {}

    /** Returns the values of each partition, up to the end offsets at the time of the call. */
    static List<String> values(String bootstrap, String topic) {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "isolation.level", "read_committed");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            List<String> values = new ArrayList<>();
            for (var info : consumer.partitionsFor(topic)) {
                var partition = new TopicPartition(topic, info.partition());
                consumer.assign(List.of(partition));
                consumer.seekToBeginning(List.of(partition));
                long end = consumer.endOffsets(List.of(partition)).get(partition);
                long until = System.currentTimeMillis() + PATIENCE_MS;
                while (consumer.position(partition) < end) {
                    if (System.currentTimeMillis() > until) throw new IllegalStateException(partition + " makes no progress");
                    for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) values.add(record.value());
                }
            }
            return values;
        }
    }
}
