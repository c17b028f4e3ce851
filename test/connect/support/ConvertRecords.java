import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.SimpleHeaderConverter;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;

/**
 * Each line of input describes a record, a converter that reads it, a transform with a predicate, and a converter that
 * writes it. The program prints the result that Kafka Connect's own classes produce.
 */
public class ConvertRecords {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Map<JsonNode, Converter> CONVERTERS = new HashMap<>();

  public static void main(String[] args) throws Exception {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    PrintStream output = new PrintStream(System.out, false, StandardCharsets.UTF_8);
    for (String line; (line = input.readLine()) != null; ) {
      try {
        output.println(convert(JSON.readTree(line)));
      } catch (RuntimeException error) {
        output.println(JSON.createObjectNode().put("error", error.toString()));
      }
    }
    output.flush();
  }

  @SuppressWarnings({"unchecked", "rawtypes"})
  private static JsonNode convert(JsonNode test) throws Exception {
    String topic = test.get("topic").asText();
    Converter reader = converter(test.get("reader"));
    SchemaAndValue key = reader.toConnectData(topic, bytes(test.get("key")));
    SchemaAndValue value = reader.toConnectData(topic, bytes(test.get("value")));
    // The outbox router clears the partition, which a sink's record must have.
    ConnectRecord<?> record = test.at("/transform/type").asText().endsWith("EventRouter")
        ? new SourceRecord(null, null, topic, key.schema(), key.value(), value.schema(), value.value())
        : new SinkRecord(
            topic, 3, key.schema(), key.value(), value.schema(), value.value(), 42, 1700000000000L, TimestampType.CREATE_TIME);
    record.headers().addString("trace", "1");
    boolean isSelected = true;
    if (test.has("predicate")) {
      Predicate predicate = (Predicate) create(test.get("predicate"));
      predicate.configure(settings(test.get("predicate")));
      isSelected = predicate.test(record) != test.get("transform").path("negate").asBoolean();
    }
    if (test.has("transform") && isSelected) {
      Transformation transform = (Transformation) create(test.get("transform"));
      transform.configure(settings(test.get("transform")));
      record = transform.apply(record);
    }
    if (record == null) return JSON.nullNode();
    Converter writer = converter(test.get("writer"));
    ObjectNode result = JSON.createObjectNode()
        .put("topic", record.topic())
        .put("key", text(writer.fromConnectData(topic, record.keySchema(), record.key())))
        .put("value", text(writer.fromConnectData(topic, record.valueSchema(), record.value())));
    ArrayNode headers = result.putArray("headers");
    for (Header header : record.headers()) {
      byte[] bytes = new SimpleHeaderConverter().fromConnectHeader(topic, header.key(), header.schema(), header.value());
      headers.addArray().add(header.key()).add(text(bytes));
    }
    return result;
  }

  private static Converter converter(JsonNode config) throws Exception {
    if (!CONVERTERS.containsKey(config)) {
      Converter converter = (Converter) create(config);
      converter.configure(settings(config), false);
      CONVERTERS.put(config, converter);
    }
    return CONVERTERS.get(config);
  }

  private static Object create(JsonNode config) throws Exception {
    return Class.forName(config.get("type").asText()).getConstructor().newInstance();
  }

  @SuppressWarnings("unchecked")
  private static Map<String, ?> settings(JsonNode config) {
    return JSON.convertValue(config, Map.class);
  }

  private static byte[] bytes(JsonNode text) {
    return text.isNull() ? null : text.asText().getBytes(StandardCharsets.UTF_8);
  }

  private static String text(byte[] bytes) {
    return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
  }
}
