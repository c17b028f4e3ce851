import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.processor.StateRestoreListener;
import org.apache.kafka.streams.state.HostInfo;
import org.apache.kafka.streams.state.QueryableStoreTypes;

/**
 * Runs instances of Kafka Streams applications with group.protocol=streams. They share a process, because starting a
 * JVM for each would dominate the run time. Each input line is "ID COMMAND NAME [KEY=VALUE]...", and is answered by
 * "ID JSON". Commands run concurrently.
 */
public class StreamsHost {
    private static final Map<String, Instance> instances = new ConcurrentHashMap<>();

    public static void main(String[] args) throws Exception {
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        ObjectMapper json = new ObjectMapper();
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = line.split(" ");
            Map<String, String> settings = new HashMap<>();
            for (String word : List.of(words).subList(3, words.length)) settings.put(word.split("=")[0], word.split("=", 2)[1]);
            new Thread(() -> {
                Map<String, Object> response;
                try {
                    response = Map.of("value", run(words[1], words[2], settings));
                } catch (Throwable failure) {
                    response = Map.of("error", causes(failure));
                }
                System.out.println(words[0] + " " + json.valueToTree(response));
            }).start();
        }
        Runtime.getRuntime().halt(0);
    }

    private static Object run(String command, String name, Map<String, String> settings) {
        return switch (command) {
            case "start" -> instances.put(name, new Instance(settings)) == null;
            case "close" -> instances.get(name).streams.close(Duration.ofMinutes(1));
            case "status" -> instances.get(name).status();
            case "query" -> instances.get(name).query(settings.get("word"));
            case "read" -> readCommitted(name, settings.get("bootstrap.servers"));
            default -> throw new IllegalArgumentException(command);
        };
    }

    private static String causes(Throwable failure) {
        return failure + (failure.getCause() == null ? "" : "\n" + causes(failure.getCause()));
    }

    private static List<String> readCommitted(String topic, String bootstrap) {
        Map<String, Object> config = Map.of("bootstrap.servers", bootstrap, "isolation.level", "read_committed",
            "auto.offset.reset", "earliest", "fetch.max.wait.ms", 50);
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            var partitions = consumer.partitionsFor(topic).stream().map(each -> new TopicPartition(topic, each.partition())).toList();
            consumer.assign(partitions);
            var ends = consumer.endOffsets(partitions);
            List<String> values = new ArrayList<>();
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.value()));
            }
            return values;
        }
    }

    private static class Instance implements StateRestoreListener {
        final KafkaStreams streams;
        final AtomicLong lines = new AtomicLong(), restored = new AtomicLong();
        volatile String failure = "";

        /** The setting "topology" selects one of StreamsTopologies. The line "poison" shuts down the whole application. */
        Instance(Map<String, String> settings) {
            Properties config = new Properties();
            config.putAll(Map.of("group.protocol", "streams", "default.key.serde", Serdes.StringSerde.class,
                "default.value.serde", Serdes.StringSerde.class, "statestore.cache.max.bytes", 0));
            config.putAll(settings);
            Topology topology = StreamsTopologies.build(settings.getOrDefault("topology", "count"), settings.get("application.id"), (key, line) -> {
                if (line.equals("poison")) throw new IllegalStateException("poisoned");
                lines.incrementAndGet();
            });
            streams = new KafkaStreams(topology, config);
            streams.setGlobalStateRestoreListener(this);
            streams.setUncaughtExceptionHandler(cause -> {
                failure = causes(cause);
                return failure.contains("poisoned") ? StreamThreadExceptionResponse.SHUTDOWN_APPLICATION : StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
            });
            streams.start();
        }

        Map<String, Object> status() {
            return Map.of("state", streams.state(), "failure", failure, "lines", lines.get(), "restored", restored.get(),
                "active", tasks(ThreadMetadata::activeTasks), "standby", tasks(ThreadMetadata::standbyTasks));
        }

        private List<String> tasks(Function<ThreadMetadata, Set<TaskMetadata>> role) {
            return streams.metadataForLocalThreads().stream().flatMap(thread -> role.apply(thread).stream())
                .map(task -> task.taskId().toString()).sorted().toList();
        }

        /** Returns the hosts that hold the word's count, and the count if this instance has a copy. */
        Map<String, Object> query(String word) {
            KeyQueryMetadata found = streams.queryMetadataForKey("counts", word, new StringSerializer());
            Long count = streams.store(StoreQueryParameters.fromNameAndType("counts", QueryableStoreTypes.<String, Long>keyValueStore())
                .enableStaleStores()).get(word);
            return Map.of("active", found.activeHost().host(), "count", count == null ? 0 : count,
                "standbys", found.standbyHosts().stream().map(HostInfo::host).sorted().toList());
        }

        public void onRestoreStart(TopicPartition partition, String store, long start, long end) {}

        public void onBatchRestored(TopicPartition partition, String store, long end, long records) {
            restored.addAndGet(records);
        }

        public void onRestoreEnd(TopicPartition partition, String store, long total) {}
    }
}
