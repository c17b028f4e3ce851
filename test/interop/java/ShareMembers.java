import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Share group members controlled by a test, each on its own thread. Each input line is a JSON call with an id, a member
 * number, a method and its arguments. The response is a line with the id and a result or an error.
 */
public class ShareMembers {
    private static final ObjectMapper json = new ObjectMapper();

    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private KafkaShareConsumer<String, String> consumer;
    /** The records of the last poll that are not acknowledged. */
    private final List<ConsumerRecord<String, String>> polled = new ArrayList<>();
    /** The outcome for each offset, as reported to the acknowledgement callback. */
    private final Map<Long, String> outcomes = new HashMap<>();

    public static void main(String[] args) throws Exception {
        Map<Integer, ShareMembers> members = new HashMap<>();
        BufferedReader calls = new BufferedReader(new InputStreamReader(System.in));
        for (String line = calls.readLine(); line != null; line = calls.readLine()) {
            JsonNode call = json.readTree(line);
            ShareMembers member = members.computeIfAbsent(call.get("member").asInt(), number -> new ShareMembers());
            member.thread.execute(() -> System.out.println(member.answer(call)));
        }
        Runtime.getRuntime().halt(0);
    }

    private JsonNode answer(JsonNode call) {
        var answer = json.createObjectNode().put("id", call.get("id").asInt());
        try {
            return answer.set("result", json.valueToTree(run(call)));
        } catch (RuntimeException failure) {
            return answer.put("error", failure.toString());
        }
    }

    private Object run(JsonNode call) {
        switch (call.get("method").asText()) {
            case "join" -> join(call.get("config"), call.get("topics"));
            case "poll" -> { return poll(call.get("timeoutMs").asLong()); }
            case "acknowledge" -> acknowledge(call.get("types"));
            case "commitSync" -> { return consumer.commitSync().values().stream().map(error -> outcome(error.orElse(null))).toList(); }
            case "commitAsync" -> consumer.commitAsync();
            case "outcomes" -> { return outcomes; }
            case "lockTimeoutMs" -> { return consumer.acquisitionLockTimeoutMs().orElse(null); }
            case "close" -> consumer.close();
            default -> throw new IllegalArgumentException("no such method: " + call);
        }
        return null;
    }

    private void join(JsonNode settings, JsonNode topics) {
        Map<String, Object> config = new HashMap<>();
        settings.properties().forEach(setting -> config.put(setting.getKey(), setting.getValue().asText()));
        consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.setAcknowledgementCommitCallback((offsets, error) ->
            offsets.values().forEach(ofPartition -> ofPartition.forEach(offset -> outcomes.put(offset, outcome(error)))));
        consumer.subscribe(List.of(json.convertValue(topics, String[].class)));
    }

    private List<Map<String, Object>> poll(long timeoutMs) {
        polled.clear();
        consumer.poll(Duration.ofMillis(timeoutMs)).forEach(polled::add);
        return polled.stream().map(record -> Map.<String, Object>of("topic", record.topic(), "partition", record.partition(),
            "offset", record.offset(), "value", record.value(), "deliveryCount", record.deliveryCount().orElseThrow(),
            "polledMs", System.currentTimeMillis())).toList();
    }

    private void acknowledge(JsonNode types) {
        for (JsonNode type : types) consumer.acknowledge(polled.remove(0), AcknowledgeType.valueOf(type.asText()));
    }

    private static String outcome(Exception error) {
        return error == null ? "ok" : error.getClass().getSimpleName();
    }
}
