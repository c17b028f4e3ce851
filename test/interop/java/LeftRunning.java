import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Runs a producer, a group member and a consumer that keeps its own offsets, all on one topic with two partitions.
 * test/support/brokers/left-running.ts describes the input and output. Arguments: BOOTSTRAP TOPIC.
 */
public class LeftRunning {
    public static void main(String[] args) throws Exception {
        String topic = args[1];
        Map<String, Object> config = Map.of("bootstrap.servers", args[0]);
        new Thread(() -> consume(config, topic, "own")).start();
        new Thread(() -> consume(config, topic, "group")).start();
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (int number = 0; System.in.available() == 0; number++) {
                String value = String.valueOf(number);
                long sent = System.nanoTime();
                producer.send(new ProducerRecord<>(topic, number % 2, null, value), (written, error) -> {
                    if (error != null) System.out.println("failed " + value + " " + error);
                    else System.out.println("acked " + written.partition() + " " + written.offset() + " " + value + " " + (System.nanoTime() - sent) / 1_000_000);
                });
                Thread.sleep(20);
            }
        }
        System.out.println("stopped");
    }

    private static void consume(Map<String, Object> common, String topic, String kind) {
        var config = new HashMap<>(common);
        config.putAll(Map.of("auto.offset.reset", "earliest", "enable.auto.commit", false));
        if (kind.equals("group")) config.put("group.id", topic);
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        if (kind.equals("group")) consumer.subscribe(List.of(topic));
        else consumer.assign(List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1)));
        while (true) {
            var records = consumer.poll(Duration.ofMillis(100));
            for (var record : records) System.out.println(kind + " " + record.partition() + " " + record.offset() + " " + record.value());
            if (!kind.equals("group") || records.isEmpty()) continue;
            try {
                consumer.commitSync(records.nextOffsets());
                records.nextOffsets().forEach((place, next) -> System.out.println("committed " + place.partition() + " " + next.offset()));
            } catch (KafkaException error) {
                System.err.println(error);
            }
        }
    }
}
