import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.Uuid;

/**
 * Prints the partitions that Kafka's own classes choose for keys. For each line "PARTITIONS HEX TOPIC_ID PARTITION", it
 * prints the partition for the bytes as a record key, and for their text as a group id, a transactional id, and the
 * group of a share partition. It needs the server's jars at run time, but is not compiled against them.
 */
public class Placement {
  public static void main(String[] args) throws Exception {
    Object groups = service("org.apache.kafka.coordinator.group.GroupCoordinatorService");
    Object shares = service("org.apache.kafka.coordinator.share.ShareCoordinatorService");
    Object transactions = allocate("kafka.coordinator.transaction.TransactionStateManager");
    Class<?> shareKey = Class.forName("org.apache.kafka.server.share.SharePartitionKey");
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      String[] words = line.split(" ");
      int count = Integer.parseInt(words[0]);
      byte[] bytes = HexFormat.of().parseHex(words[1]);
      String text = new String(bytes, StandardCharsets.UTF_8);
      set(groups, "numPartitions", count);
      set(shares, "numPartitions", count);
      set(transactions, "transactionTopicPartitionCount", count);
      Object key = shareKey.getMethod("getInstance", String.class, Uuid.class, int.class)
          .invoke(null, text, Uuid.fromString(words[2]), Integer.parseInt(words[3]));
      System.out.println(BuiltInPartitioner.partitionForKey(bytes, count) + " " + partitionFor(groups, text) + " "
          + partitionFor(transactions, text) + " " + partitionFor(shares, key));
    }
  }

  static Object partitionFor(Object coordinator, Object key) throws Exception {
    return coordinator.getClass().getMethod("partitionFor", key.getClass()).invoke(coordinator, key);
  }

  static Object service(String name) throws Exception {
    Object service = allocate(name);
    set(service, "isActive", new AtomicBoolean(true));
    return service;
  }

  /** Bypasses the constructors, which need a complete broker. */
  static Object allocate(String name) throws Exception {
    Class<?> unsafe = Class.forName("sun.misc.Unsafe");
    Field instance = unsafe.getDeclaredField("theUnsafe");
    instance.setAccessible(true);
    return unsafe.getMethod("allocateInstance", Class.class).invoke(instance.get(null), Class.forName(name));
  }

  static void set(Object target, String name, Object value) throws Exception {
    Field field = target.getClass().getDeclaredField(name);
    field.setAccessible(true);
    field.set(target, value);
  }
}
