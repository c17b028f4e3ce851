import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Processes each record of a topic in its own transaction, as Spring Kafka listeners do. One record in ten fails: its
 * transaction is aborted and the consumer seeks back to it, and the third attempt skips it. Prints "processed COUNT" if
 * the result contains all remaining records exactly once.
 * Arguments: BOOTSTRAP SOURCE RESULT COUNT.
 */
public class Skipper {
    private static final int ATTEMPTS = 3;
    private final KafkaConsumer<String, String> consumer;
    private final KafkaProducer<String, String> producer;
    private final String result;
    private final Map<String, Integer> failures = new HashMap<>();

    Skipper(KafkaConsumer<String, String> consumer, KafkaProducer<String, String> producer, String result) {
        this.consumer = consumer;
        this.producer = producer;
        this.result = result;
    }

    public static void main(String[] args) {
        String source = args[1], result = args[2];
        int count = Integer.parseInt(args[3]);
        Map<String, Object> reading = Map.of("bootstrap.servers", args[0], "group.id", result, "isolation.level", "read_committed",
            "enable.auto.commit", false, "auto.offset.reset", "earliest", "max.poll.records", 50);
        Map<String, Object> writing = Map.of("bootstrap.servers", args[0], "transactional.id", result, "linger.ms", 5);
        try (var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer());
             var producer = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            consumer.subscribe(List.of(source));
            var skipper = new Skipper(consumer, producer, result);
            for (int passed = 0; passed < count; ) passed += skipper.process();
        } catch (RuntimeException failure) {
            failure.printStackTrace();
            System.exit(1);
        }
        List<Integer> processed = new ArrayList<>(ReadCommitted.values(args[0], result).stream().map(Integer::valueOf).toList());
        processed.sort(null);
        List<Integer> good = new ArrayList<>();
        for (int number = 0; number < count; number++) if (!isBad(String.valueOf(number))) good.add(number);
        System.out.println(processed.equals(good) ? "processed " + good.size() : "processed " + processed);
    }

    private static boolean isBad(String value) {
        return value.endsWith("7");
    }

    /**
     * Processes one poll, stopping in each partition at a record that fails. Returns the number of records completed.
     */
    private int process() {
        int passed = 0;
        var records = consumer.poll(Duration.ofMillis(500));
        for (TopicPartition partition : records.partitions()) {
            for (ConsumerRecord<String, String> record : records.records(partition)) {
                if (!processOne(partition, record)) break;
                passed++;
            }
        }
        return passed;
    }

    private boolean processOne(TopicPartition partition, ConsumerRecord<String, String> record) {
        boolean bad = isBad(record.value());
        boolean skipped = bad && failures.merge(record.value(), 1, Integer::sum) >= ATTEMPTS;
        producer.beginTransaction();
        if (!skipped) producer.send(new ProducerRecord<>(result, partition.partition(), record.key(), record.value()));
        if (bad && !skipped) {
            producer.abortTransaction();
            consumer.seek(partition, record.offset());
            return false;
        }
        producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(record.offset() + 1)), consumer.groupMetadata());
        producer.commitTransaction();
        return true;
    }
}
