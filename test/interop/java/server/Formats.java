import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.util.*;
import java.util.jar.JarFile;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.storage.internals.checkpoint.*;
import org.apache.kafka.storage.internals.log.*;

/**
 * Reads and writes stored formats with the classes of a Kafka server. It needs the server's jars, so it runs from its source.
 * Each input line is a JSON array with a command and its arguments. Each response is one line of JSON.
 */
public class Formats {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HexFormat HEX = HexFormat.of();

    public static void main(String[] args) throws Exception {
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = input.readLine()) != null;) {
            JsonNode call = JSON.readTree(line);
            String name = call.get(1).asText();
            Object result = switch (call.get(0).asText()) {
                case "schemas" -> schemas(name);
                case "write" -> write(name, call.get(2).shortValue(), call.get(3));
                case "read" -> read(name, call.get(2).shortValue(), call.get(3).asText());
                case "rewrite" -> rewrite(name, HEX.parseHex(call.get(2).asText()));
                default -> throw new IllegalArgumentException(line);
            };
            System.out.write(JSON.writeValueAsBytes(result));
            System.out.println();
        }
    }

    /** Returns the message schemas in the jar that contains the given class. */
    private static List<String> schemas(String className) throws Exception {
        var texts = new ArrayList<String>();
        try (var jar = new JarFile(Path.of(Class.forName(className).getProtectionDomain().getCodeSource().getLocation().toURI()).toFile())) {
            for (var entry : Collections.list(jar.entries())) {
                if (entry.getName().endsWith(".json")) texts.add(new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return texts;
    }

    /** A metadata record is written with its frame header. Other messages have no prefix. */
    private static String write(String className, short version, JsonNode fields) throws Exception {
        var message = (ApiMessage) Class.forName(className + "JsonConverter").getMethod("read", JsonNode.class, short.class).invoke(null, fields, version);
        if (!className.contains(".metadata.")) return HEX.formatHex(MessageUtil.byteBufferToArray(MessageUtil.toByteBufferAccessor(message, version).buffer()));
        var record = new ApiMessageAndVersion(message, version);
        var cache = new ObjectSerializationCache();
        var buffer = ByteBuffer.allocate(MetadataRecordSerde.INSTANCE.recordSize(record, cache));
        MetadataRecordSerde.INSTANCE.write(record, cache, new ByteBufferAccessor(buffer));
        return HEX.formatHex(buffer.array());
    }

    private static Object read(String className, short version, String hex) throws Exception {
        var type = Class.forName(className);
        var message = (ApiMessage) type.getConstructor().newInstance();
        var buffer = ByteBuffer.wrap(HEX.parseHex(hex));
        message.read(new ByteBufferAccessor(buffer), version);
        if (buffer.hasRemaining()) return buffer.remaining() + " bytes were not read";
        return Class.forName(className + "JsonConverter").getMethod("write", type, short.class).invoke(null, message, version);
    }

    /** Reads a file from a log dir and writes it again. Returns what was read, and the new bytes. */
    private static List<String> rewrite(String kind, byte[] bytes) throws Exception {
        Path folder = Files.createTempDirectory("formats");
        var from = Files.write(folder.resolve(CleanShutdownFileHandler.CLEAN_SHUTDOWN_FILE_NAME), bytes).toFile();
        var to = folder.resolve("copy").toFile();
        var failures = new LogDirFailureChannel(1);
        var read = new StringJoiner(" ");
        switch (kind) {
            case "offsets" -> {
                var offsets = new OffsetCheckpointFile(from, failures).read();
                offsets.entrySet().stream().map(Object::toString).sorted().forEach(read::add);
                new OffsetCheckpointFile(to, failures).write(offsets);
            }
            case "epochs" -> {
                var epochs = new LeaderEpochCheckpointFile(from, failures).read();
                epochs.forEach(entry -> read.add(entry.toString()));
                new LeaderEpochCheckpointFile(to, failures).write(epochs);
            }
            case "topic id" -> {
                var id = new PartitionMetadataFile(from, failures).read().topicId();
                read.add(id.toString());
                var copy = new PartitionMetadataFile(to, failures);
                copy.record(id);
                copy.maybeFlush();
            }
            case "clean shutdown" -> {
                var handler = new CleanShutdownFileHandler(folder.toString());
                long epoch = handler.read().getAsLong();
                read.add(Long.toString(epoch));
                handler.write(epoch);
                Files.copy(from.toPath(), to.toPath());
            }
            case "producers" -> {
                var entries = new TreeMap<Long, ProducerStateEntry>();
                for (var entry : ProducerStateManager.readSnapshot(from)) entries.put(entry.producerId(), entry);
                entries.values().forEach(entry -> read.add(entry.toString()));
                ProducerStateManager.writeSnapshot(to, entries, false);
            }
            case "aborted" -> {
                try (var index = new TransactionIndex(0, from); var copy = new TransactionIndex(0, to)) {
                    for (var aborted : index.allAbortedTxns()) {
                        read.add(List.of(aborted.producerId(), aborted.firstOffset(), aborted.lastOffset(), aborted.lastStableOffset()).toString());
                        copy.append(aborted);
                    }
                }
            }
            default -> throw new IllegalArgumentException(kind);
        }
        var written = HEX.formatHex(Files.readAllBytes(to.toPath()));
        for (var path : List.of(from.toPath(), to.toPath(), folder)) Files.delete(path);
        return List.of(read.toString(), written);
    }
}
