import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes batches of every kind: each codec to "plain", committed, aborted and open transactions to "payments", and
 * overwritten keys and tombstones to "table". Then prints "written" and waits. Arguments: BOOTSTRAP PREFIX.
 */
public class Batches {
    public static void main(String[] args) throws Exception {
        for (String codec : new String[] {"none", "gzip", "snappy", "lz4", "zstd"}) {
            try (var producer = producer(args[0], Map.of("compression.type", codec, "enable.idempotence", !codec.equals("none")))) {
                for (int number = 0; number < 2000; number++) {
                    var record = new ProducerRecord<>(args[1] + "plain", "key-" + number, codec.repeat(number % 50));
                    record.headers().add("codec", codec.getBytes());
                    producer.send(record);
                }
            }
        }
        try (var producer = producer(args[0], Map.of())) {
            for (int round = 0; round < 20; round++) {
                for (int key = round; key < 40; key += 1 + round % 3) producer.send(new ProducerRecord<>(args[1] + "table", 0, "key-" + key, round % 7 == 6 ? null : "round-" + round));
                producer.flush();
                Thread.sleep(5);
            }
        }
        var payer = producer(args[0], Map.of("transactional.id", args[1] + "payer", "transaction.timeout.ms", 900_000));
        payer.initTransactions();
        for (int round = 0; round < 10; round++) {
            payer.beginTransaction();
            for (int number = 0; number < 20; number++) payer.send(new ProducerRecord<>(args[1] + "payments", "key-" + number, "round-" + round));
            payer.flush();
            if (round % 3 == 1) payer.abortTransaction();
            else if (round < 9) payer.commitTransaction();
        }
        System.out.println("written");
        System.in.read();
    }

    private static KafkaProducer<String, String> producer(String bootstrap, Map<String, Object> settings) {
        var config = new HashMap<>(settings);
        config.put("bootstrap.servers", bootstrap);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }
}
