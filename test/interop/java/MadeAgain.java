import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Deletes and recreates topics between an idempotent producer's records, between transactions, and during a
 * transaction. For each case, prints "CASE equal COUNT" if the new topic contains the records written afterwards.
 * Argument: BOOTSTRAP.
 */
public class MadeAgain {
    private static final int RECORDS = 5, TRANSACTIONS = 4;
    private final String bootstrap;
    private final Admin admin;

    MadeAgain(String bootstrap, Admin admin) {
        this.bootstrap = bootstrap;
        this.admin = admin;
    }

    public static void main(String[] args) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", args[0]))) {
            var cases = new MadeAgain(args[0], admin);
            cases.idempotent();
            cases.transactional("between");
            cases.transactional("commit");
            cases.transactional("abort");
        }
    }

    private void idempotent() throws Exception {
        String topic = make("java-idempotent");
        try (var producer = producer(Map.of("enable.idempotence", true))) {
            for (int number = 0; number < RECORDS; number++) producer.send(new ProducerRecord<>(topic, "before")).get();
            makeAgain(topic);
            for (int number = 0; number < RECORDS; number++) producer.send(new ProducerRecord<>(topic, "after")).get();
        }
        report(topic, RECORDS);
    }

    /**
     * `when` is either between two transactions, or the outcome of the transaction that is open during the deletion.
     */
    private void transactional(String when) throws Exception {
        String topic = make("java-" + when);
        try (var producer = producer(Map.of("transactional.id", topic))) {
            producer.initTransactions();
            commit(producer, topic);
            boolean within = !when.equals("between");
            if (within) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(topic, "within")).get();
            }
            makeAgain(topic);
            if (when.equals("commit")) producer.commitTransaction();
            if (when.equals("abort")) producer.abortTransaction();
            for (int turn = 0; turn < TRANSACTIONS; turn++) commit(producer, topic);
        }
        report(topic, TRANSACTIONS * RECORDS);
    }

    private KafkaProducer<String, String> producer(Map<String, Object> settings) {
        var all = new java.util.HashMap<>(settings);
        all.put("bootstrap.servers", bootstrap);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    private static void commit(KafkaProducer<String, String> producer, String topic) {
        producer.beginTransaction();
        for (int number = 0; number < RECORDS; number++) producer.send(new ProducerRecord<>(topic, "after"));
        producer.commitTransaction();
    }

    private void report(String topic, int count) {
        long after = ReadCommitted.values(bootstrap, topic).stream().filter("after"::equals).count();
        System.out.println(topic + (after == count ? " equal " : " has not " + count + " but ") + after);
    }

    private void makeAgain(String topic) throws Exception {
        admin.deleteTopics(List.of(topic)).all().get();
        make(topic);
    }

    /** The deletion of the previous topic with this name may still be in progress. */
    private String make(String topic) throws Exception {
        while (true) {
            try {
                admin.createTopics(List.of(new NewTopic(topic, Optional.of(1), Optional.of((short) 3)))).all().get();
                return topic;
            } catch (ExecutionException failure) {
                if (!(failure.getCause() instanceof TopicExistsException)) throw failure;
                Thread.sleep(100);
            }
        }
    }
}
