import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Commits or aborts transactions back to back: empty ones, ones with unsent batches, and ones with sent batches. Prints
 * "failed WHY" for each transaction that did not end as requested. At the end, prints "equal COUNT" if the topic
 * contains exactly the committed records.
 * Arguments: BOOTSTRAP TOPIC LINGER_MS TRANSACTIONS.
 */
public class Ends {
    private static final int PARTITIONS = 4;

    public static void main(String[] args) {
        String topic = args[1];
        int transactions = Integer.parseInt(args[3]);
        Map<String, Object> settings = Map.of("bootstrap.servers", args[0], "linger.ms", args[2], "transactional.id", topic);
        List<String> committed = new ArrayList<>();
        Random random = new Random(7);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            for (int turn = 0; turn < transactions; turn++) {
                List<String> sent = new ArrayList<>();
                producer.beginTransaction();
                for (int left = random.nextInt(4); left > 0; left--) {
                    sent.add(turn + "." + left);
                    producer.send(new ProducerRecord<>(topic, random.nextInt(PARTITIONS), "key", turn + "." + left));
                    if (random.nextInt(4) == 0) producer.flush();
                }
                if (random.nextInt(3) > 0) {
                    producer.abortTransaction();
                    continue;
                }
                producer.commitTransaction();
                committed.addAll(sent);
            }
        } catch (KafkaException failure) {
            System.out.println("failed " + failure + ", because of " + failure.getCause());
        }
        List<String> read = ReadCommitted.values(args[0], topic);
        Collections.sort(read);
        Collections.sort(committed);
        System.out.println(read.equals(committed) ? "equal " + read.size() : "committed " + committed + ", read " + read);
    }
}
