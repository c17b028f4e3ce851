import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;

/**
 * Counts the words in the topic "lines" into the topic "counts" exactly once, until it is killed. Caching is off, so
 * each word produces one record, "WORD COUNT". Prints its state changes, and exits with an error if its thread fails.
 * Arguments: BOOTSTRAP STATE_DIRECTORY [PREFIX]. The prefix is added to the names of the topics and the application.
 * With a prefix, the session timeout is the default, so that a busy machine causes no rebalances.
 */
public class WordCount {
    public static void main(String[] args) throws Exception {
        String prefix = args.length > 2 ? args[2] : "";
        Properties config = new Properties();
        config.putAll(Map.of("bootstrap.servers", args[0], "state.dir", args[1], "application.id", prefix + "word-count",
            "processing.guarantee", "exactly_once_v2", "num.stream.threads", 1, "statestore.cache.max.bytes", 0,
            "commit.interval.ms", 200, "repartition.purge.interval.ms", 1000,
            "consumer.session.timeout.ms", prefix.isEmpty() ? 3000 : 45_000, "consumer.heartbeat.interval.ms", 500));
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(prefix + "lines", Consumed.with(Serdes.String(), Serdes.String()))
            .flatMapValues(line -> List.of(line.split(" ")))
            .groupBy((key, word) -> word, Grouped.with("by-word", Serdes.String(), Serdes.String()))
            .count(Materialized.as("counts-store"))
            .toStream()
            .map((word, count) -> KeyValue.pair((String) word, word + " " + count))
            .to(prefix + "counts", Produced.with(Serdes.String(), Serdes.String()));
        KafkaStreams streams = new KafkaStreams(builder.build(), config);
        CountDownLatch over = new CountDownLatch(1);
        streams.setStateListener((state, before) -> System.out.println("state " + state));
        streams.setUncaughtExceptionHandler(failure -> {
            failure.printStackTrace();
            over.countDown();
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        streams.start();
        over.await();
        System.exit(1);
    }
}
