import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A group member. Prints "assigned 0,1" whenever its assignment changes and "read PARTITION VALUE" for each record, and
 * commits its offsets. Leaves the group when it reads a line or when its input ends.
 * Arguments: BOOTSTRAP GROUP TOPIC, then settings as NAME=VALUE.
 */
public class Member {
    public static void main(String[] args) throws Exception {
        Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", args[0], "group.id", args[1],
            "auto.offset.reset", "earliest", "enable.auto.commit", false, "client.id", "java"));
        for (String setting : List.of(args).subList(3, args.length)) config.put(setting.split("=")[0], setting.split("=")[1]);
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(args[2]));
            Set<TopicPartition> told = null;
            while (System.in.available() == 0) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                    System.out.println("read " + record.partition() + " " + record.value());
                }
                if (!consumer.assignment().equals(told)) {
                    told = Set.copyOf(consumer.assignment());
                    System.out.println("assigned " + told.stream().map(TopicPartition::partition).sorted()
                        .map(String::valueOf).collect(Collectors.joining(",")));
                }
                consumer.commitAsync();
            }
            consumer.commitSync();
        }
    }
}
