import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.*;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.*;
import org.apache.kafka.common.resource.*;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.serialization.*;

/**
 * Clients that keep running while the cluster at BOOTSTRAP changes from Apache Kafka to Gregor. LOGIN is a listener
 * with SCRAM. Each input line is a command, and each command's output ends with "done".
 */
public class Moving {
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static final List<String> GROUPS = names("group", 300);
    private static final List<String> IDLE_IDS = names("idle", 200);
    private static final List<KafkaProducer<String, String>> undecided = new ArrayList<>();
    private static String bootstrap;
    private static String login;
    private static DelegationToken token;
    private static Admin admin;
    private static KafkaProducer<String, String> idempotent;
    private static KafkaProducer<String, String> transactional;
    private static final Map<String, KafkaConsumer<String, String>> members = new TreeMap<>();

    public static void main(String[] args) throws Exception {
        bootstrap = args[0];
        login = args[1];
        admin = Admin.create(settings());
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; System.out.println("done")) {
            String[] words = line.split(" ");
            switch (words[0]) {
                case "fill" -> fill();
                case "produce" -> produce(idempotent, "orders", words[1], 30);
                case "consume" -> consume();
                case "work" -> work(Integer.parseInt(words[1]));
                case "token" -> createToken();
                case "commit" -> commit();
                case "leave" -> leave();
                case "dump" -> dump();
                default -> throw new IllegalArgumentException(line);
            }
        }
    }

    private static Map<String, Object> settings(Object... pairs) {
        Map<String, Object> all = new HashMap<>(Map.of("bootstrap.servers", bootstrap, "reconnect.backoff.max.ms", 200, "default.api.timeout.ms", 300_000, "max.block.ms", 300_000));
        for (int at = 0; at < pairs.length; at += 2) all.put((String) pairs[at], pairs[at + 1]);
        return all;
    }

    private static KafkaProducer<String, String> producer(Object... pairs) {
        return new KafkaProducer<>(settings(pairs), new StringSerializer(), new StringSerializer());
    }

    private static KafkaConsumer<String, String> consumer(Object... pairs) {
        var all = settings(pairs);
        all.putAll(Map.of("auto.offset.reset", "earliest", "enable.auto.commit", false, "fetch.max.wait.ms", 50, "max.poll.interval.ms", 900_000));
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    private static void produce(KafkaProducer<String, String> producer, String topic, String name, int count) throws Exception {
        var sent = new ArrayList<java.util.concurrent.Future<RecordMetadata>>();
        for (int index = 0; index < count; index++) {
            var record = new ProducerRecord<>(topic, index % 3, "k" + index, name + "-" + index);
            record.headers().add("by", name.getBytes()).add("nothing", null);
            sent.add(producer.send(record));
        }
        for (var answer : sent) answer.get();
    }

    private static NewTopic topic(String name, int partitions, Map<String, String> configs) {
        return new NewTopic(name, partitions, (short) 3).configs(configs);
    }

    private static void fill() throws Exception {
        admin.createTopics(List.of(
            topic("orders", 3, Map.of("retention.ms", "-1", "min.insync.replicas", "2", "unclean.leader.election.enable", "true")),
            topic("payments", 3, Map.of("segment.ms", "1")),
            topic("trimmed", 3, Map.of("message.timestamp.type", "LogAppendTime")),
            topic("librdkafka", 3, Map.of()),
            topic("undecided", 3, Map.of()),
            topic("kafkajs", 1, Map.of()),
            topic("gone", 1, Map.of("retention.ms", "123456789")),
            topic("table", 1, Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0")))).all().get();
        admin.deleteTopics(List.of("gone")).all().get();
        // A leader that is not ready rejects a producer's first batch but may accept the second. The first batch is
        // then permanently out of order.
        var written = new ArrayList<TopicPartition>();
        for (String name : List.of("orders", "payments", "trimmed", "undecided")) for (int index = 0; index < 3; index++) written.add(new TopicPartition(name, index));
        read(written, "read_uncommitted");
        idempotent = producer();
        for (String codec : CODECS) {
            try (var producer = producer("compression.type", codec)) {
                produce(producer, "orders", codec, 300);
            }
        }
        produce(idempotent, "trimmed", "trimmed", 30);
        admin.deleteRecords(Map.of(new TopicPartition("trimmed", 0), RecordsToDelete.beforeOffset(4))).all().get();
        fillTransactions();
        fillManyNames();
        fillTable();
        fillSettings();
        members.put("static", consumer("group.id", "static", "group.instance.id", "one", "session.timeout.ms", 600_000, "heartbeat.interval.ms", 500));
        members.put("modern", consumer("group.id", "modern", "group.protocol", "consumer"));
        for (var member : members.values()) member.subscribe(List.of("orders"));
    }

    private static void fillTransactions() throws Exception {
        transactional = producer("transactional.id", "payer", "transaction.timeout.ms", 900_000);
        transactional.initTransactions();
        for (String end : List.of("committed", "aborted", "open")) {
            transactional.beginTransaction();
            produce(transactional, "payments", end, 6);
            var offsets = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(end.length(), end));
            try (var outsider = consumer("group.id", "copier")) {
                transactional.sendOffsetsToTransaction(offsets, outsider.groupMetadata());
            }
            if (end.equals("committed")) transactional.commitTransaction();
            if (end.equals("aborted")) transactional.abortTransaction();
        }
    }

    /** These names have both positive and negative hashes, and cover all partitions of the internal topics. */
    private static List<String> names(String prefix, int count) {
        var random = new Random(count);
        return random.longs(count).mapToObj(number -> prefix + "-\u00fc-" + Long.toHexString(number)).toList();
    }

    private static void fillManyNames() throws Exception {
        var commits = new ArrayList<KafkaFuture<Void>>();
        for (String group : GROUPS) {
            var offset = new OffsetAndMetadata(commits.size() + 1);
            commits.add(admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition("orders", 1), offset)).all());
        }
        for (var commit : commits) commit.get();
        // An admin client registers one transactional id at a time at each broker.
        var admins = new ArrayList<Admin>();
        var registrations = new ArrayList<KafkaFuture<Void>>();
        for (int from = 0; from < IDLE_IDS.size(); from += 10) {
            admins.add(Admin.create(settings()));
            registrations.add(admins.get(admins.size() - 1).fenceProducers(IDLE_IDS.subList(from, from + 10)).all());
        }
        for (var registration : registrations) registration.get();
        for (var each : admins) each.close();
        for (String id : names("undecided", 12)) {
            var producer = producer("transactional.id", id, "transaction.timeout.ms", 900_000);
            producer.initTransactions();
            producer.beginTransaction();
            produce(producer, "undecided", "open", 1);
            undecided.add(producer);
        }
    }

    /** Writes each record to its own segment, and waits until compaction has finished. */
    private static void fillTable() throws Exception {
        String[][] rows = {{"a", "1"}, {"b", "1"}, {"a", "2"}, {"b", null}, {"c", "1"}, {"last", "1"}};
        for (String[] row : rows) {
            idempotent.send(new ProducerRecord<>("table", row[0], row[1])).get();
            Thread.sleep(10);
        }
        while (read(List.of(new TopicPartition("table", 0)), "read_uncommitted").size() > 4) Thread.sleep(200);
    }

    private static void fillSettings() throws Exception {
        var pattern = new ResourcePattern(ResourceType.TOPIC, "ord", PatternType.PREFIXED);
        admin.createAcls(List.of(new AclBinding(pattern, new AccessControlEntry("User:alice", "*", AclOperation.READ, AclPermissionType.ALLOW)))).all().get();
        var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("alice", credential, "secret"))).all().get();
        var limit = new ClientQuotaAlteration.Op("producer_byte_rate", 1e6);
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(new ClientQuotaEntity(Map.of("user", "alice")), List.of(limit)))).all().get();
        admin.incrementalAlterConfigs(Map.of(
            new ConfigResource(ConfigResource.Type.BROKER, ""), set("log.retention.ms", "999999999"),
            new ConfigResource(ConfigResource.Type.GROUP, "workers"), set("share.auto.offset.reset", "earliest"),
            new ConfigResource(ConfigResource.Type.GROUP, "modern"), set("consumer.session.timeout.ms", "60000"))).all().get();
    }

    private static List<AlterConfigOp> set(String key, String value) {
        return List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET));
    }

    private static Admin loggedIn(String credentials) {
        return Admin.create(settings("bootstrap.servers", login, "security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "SCRAM-SHA-512",
            "sasl.jaas.config", "org.apache.kafka.common.security.scram.ScramLoginModule required " + credentials + ";"));
    }

    private static void createToken() throws Exception {
        try (var alice = loggedIn("username=alice password=secret")) {
            token = alice.createDelegationToken().delegationToken().get();
        }
    }

    /** Checks which resources a password and a token can access. */
    private static List<String> logins() throws Exception {
        try (var alice = loggedIn("username=alice password=secret");
             var bearer = loggedIn(String.format("username=\"%s\" password=\"%s\" tokenauth=true", token.tokenInfo().tokenId(), token.hmacAsBase64String()))) {
            var tokens = alice.describeDelegationToken().delegationTokens().get().stream().map(found -> found.tokenInfo() + found.hmacAsBase64String()).toList();
            var orders = bearer.describeTopics(List.of("orders"), new DescribeTopicsOptions().includeAuthorizedOperations(true)).allTopicNames().get().get("orders");
            return List.of("login with a password: " + tokens, "login with a token: alice may " + new TreeSet<>(orders.authorizedOperations()));
        }
    }

    /** Each member reads to the end and commits. Prints "GROUP MEMBER RECORDS". */
    private static void consume() {
        members.forEach((group, member) -> {
            int count = 0;
            do count += member.poll(Duration.ofMillis(100)).count();
            while (member.assignment().isEmpty() || !isAt(member, member.endOffsets(member.assignment())));
            member.commitSync();
            System.out.println(group + " " + member.groupMetadata().memberId() + " " + count);
        });
    }

    /** A share group member consumes at least the given number of records, and prints who wrote them. */
    private static void work(int count) {
        var writers = new TreeSet<String>();
        try (var worker = new KafkaShareConsumer<>(settings("group.id", "workers"), new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of("orders"));
            for (int left = count; left > 0; worker.commitSync()) {
                for (var record : worker.poll(Duration.ofMillis(100))) {
                    writers.add(new String(record.headers().lastHeader("by").value()));
                    left--;
                }
            }
        }
        writers.forEach(System.out::println);
    }

    private static boolean isAt(KafkaConsumer<String, String> consumer, Map<TopicPartition, Long> ends) {
        return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
    }

    private static void commit() throws Exception {
        produce(transactional, "payments", "later", 3);
        transactional.commitTransaction();
        for (var producer : undecided) producer.commitTransaction();
    }

    private static void leave() {
        for (var producer : undecided) producer.close();
        for (var member : members.values()) member.close();
        transactional.close();
        idempotent.close();
    }

    private static List<String> read(List<TopicPartition> partitions, String isolation) {
        try (var consumer = consumer("isolation.level", isolation)) {
            consumer.assign(partitions);
            var ends = consumer.endOffsets(partitions);
            var lines = new ArrayList<String>();
            while (!isAt(consumer, ends)) {
                for (var record : consumer.poll(Duration.ofMillis(100))) {
                    var headers = StreamSupport.stream(record.headers().spliterator(), false).map(header -> header.key() + Arrays.toString(header.value())).toList();
                    lines.add(String.format("%s %s %d %05d %s %s %d %s %s %s", isolation, record.topic(), record.partition(), record.offset(),
                        record.value(), record.key(), record.timestamp(), record.timestampType(), record.leaderEpoch(), headers));
                }
            }
            return lines;
        }
    }

    /** Prints all state that is visible to clients. */
    private static void dump() throws Exception {
        // An admin client that was connected while the cluster started may know only some brokers. Its listTransactions
        // then throws with either Kafka or Gregor (AllBrokersStrategy: "Unexpected key set"). After talking to Gregor,
        // it also knows leader epochs that Kafka does not have.
        admin.close();
        admin = Admin.create(settings());
        var lines = new TreeSet<String>();
        lines.add("cluster " + admin.describeCluster().clusterId().get());
        var names = admin.listTopics().names().get();
        var partitions = new ArrayList<TopicPartition>();
        for (var topic : admin.describeTopics(names).allTopicNames().get().values()) {
            for (var info : topic.partitions()) {
                partitions.add(new TopicPartition(topic.name(), info.partition()));
                lines.add("topic " + topic.name() + " " + topic.topicId() + " " + info.partition() + " " + info.replicas().stream().map(Node::id).toList());
            }
        }
        for (String isolation : List.of("read_committed", "read_uncommitted")) lines.addAll(read(partitions, isolation));
        var resources = new ArrayList<>(List.of(new ConfigResource(ConfigResource.Type.BROKER, ""), new ConfigResource(ConfigResource.Type.GROUP, "modern")));
        for (String name : names) resources.add(new ConfigResource(ConfigResource.Type.TOPIC, name));
        admin.describeConfigs(resources).all().get().forEach((resource, config) -> config.entries().stream()
            .filter(entry -> entry.source().name().startsWith("DYNAMIC") && !entry.name().equals("gregor.balance.enable"))
            .forEach(entry -> lines.add("config " + resource.name() + " " + entry.name() + "=" + entry.value() + " " + entry.source())));
        for (String group : List.of("static", "modern", "copier", "librdkafka", "kafkajs")) {
            admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get()
                .forEach((partition, offset) -> lines.add("offset " + group + " " + partition + " " + offset.offset() + " " + offset.metadata()));
        }
        var everything = new HashMap<String, ListConsumerGroupOffsetsSpec>();
        for (String group : GROUPS) everything.put(group, new ListConsumerGroupOffsetsSpec());
        admin.listConsumerGroupOffsets(everything).all().get()
            .forEach((group, offsets) -> offsets.values().forEach(offset -> lines.add("many offsets " + group + " " + offset.offset())));
        admin.describeTransactions(IDLE_IDS).all().get()
            .forEach((id, described) -> lines.add("many ids " + id + " " + described.producerId() + " " + described.producerEpoch()));
        for (var transaction : admin.listTransactions().all().get()) lines.add("transaction " + transaction.transactionalId() + " " + transaction.producerId() + " " + transaction.state());
        for (var acl : admin.describeAcls(AclBindingFilter.ANY).values().get()) lines.add("acl " + acl);
        lines.add("users " + admin.describeUserScramCredentials().all().get());
        lines.add("quotas " + admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get());
        lines.addAll(logins());
        lines.forEach(System.out::println);
    }
}
