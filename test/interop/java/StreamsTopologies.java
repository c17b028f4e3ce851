import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.state.WindowStore;

/** The topologies of StreamsHost. An application named APP reads "APP.lines" and "APP.other", and writes "APP.counts". */
class StreamsTopologies {
    /** `onLine` is called for each record of "APP.lines". */
    static Topology build(String name, String application, ForeachAction<String, String> onLine) {
        StreamsBuilder builder = new StreamsBuilder();
        String source = application + ".lines", other = application + ".other", sink = application + ".counts";
        KStream<String, String> lines = builder.<String, String>stream(source).peek(onLine);
        switch (name) {
            case "count" -> count(lines, "counts").to(sink);
            case "count-twice" -> {
                count(lines, "counts").to(sink);
                count(builder.stream(other), "others").to(sink);
            }
            case "join" -> lines.join(builder.<String, String>table(other), String::concat).to(sink);
            case "everything" -> everything(lines, builder.table(other, Materialized.as("table")), sink);
            default -> throw new IllegalArgumentException(name);
        }
        return builder.build();
    }

    /** Emits "WORD COUNT" for each word. */
    private static KStream<String, String> count(KStream<String, String> lines, String store) {
        return lines.flatMapValues(line -> List.of(line.split(" ")))
            .groupBy((key, word) -> word, Grouped.as(store))
            .count(Materialized.as(store))
            .toStream()
            .map((word, count) -> KeyValue.pair((String) word, word + " " + count));
    }

    /** Uses each kind of internal topic, and each rule that determines the size of an internal topic. */
    private static void everything(KStream<String, String> lines, KTable<String, String> table, String sink) {
        Duration minute = Duration.ofMinutes(1);
        KStream<String, String> byValue = lines.selectKey((key, value) -> value);
        byValue.join(table, String::concat, Joined.as("with-table")).to(sink);
        KStream<String, String> fixed = byValue.repartition(Repartitioned.<String, String>as("fixed").withNumberOfPartitions(7));
        fixed.outerJoin(byValue, (left, right) -> left + right, JoinWindows.ofTimeDifferenceWithNoGrace(minute)).to(sink);
        fixed.groupBy((key, value) -> value, Grouped.as("chained")).windowedBy(SessionWindows.ofInactivityGapWithNoGrace(minute)).count();
        lines.groupByKey().windowedBy(TimeWindows.ofSizeWithNoGrace(minute))
            .count(Materialized.<String, Long, WindowStore<Bytes, byte[]>>as("windows")
                .withKeySerde(Serdes.String()).withLoggingEnabled(Map.of("segment.ms", "3600000")))
            .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()));
        lines.toTable(Materialized.as("latest")).join(table, value -> value, String::concat).toStream().to(sink);
    }
}
