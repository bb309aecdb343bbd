import java.io.BufferedReader;
import java.io.PrintWriter;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.DslStoreFormat;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.TopologyConfig;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.kstream.internals.SessionWindow;
import org.apache.kafka.streams.processor.ProcessorContext;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.api.ContextualFixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyProcessorSupplier;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;
import org.apache.kafka.streams.processor.internals.StreamThread;
import org.apache.kafka.streams.state.AggregationWithHeaders;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;
import org.apache.kafka.streams.state.DslKeyValueParams;
import org.apache.kafka.streams.state.DslSessionParams;
import org.apache.kafka.streams.state.DslStoreSuppliers;
import org.apache.kafka.streams.state.DslWindowParams;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.SessionBytesStoreSupplier;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.SessionStoreWithHeaders;
import org.apache.kafka.streams.state.StoreBuilder;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.TimestampedKeyValueStore;
import org.apache.kafka.streams.state.TimestampedKeyValueStoreWithHeaders;
import org.apache.kafka.streams.state.TimestampedWindowStore;
import org.apache.kafka.streams.state.TimestampedWindowStoreWithHeaders;
import org.apache.kafka.streams.state.ValueAndTimestamp;
import org.apache.kafka.streams.state.ValueTimestampHeaders;
import org.apache.kafka.streams.state.WindowBytesStoreSupplier;
import org.apache.kafka.streams.state.WindowStore;
import org.apache.kafka.streams.test.TestRecord;

/**
 * Builds and runs the topologies of a file of scripts with Apache Kafka's own library, and writes what comes out: the
 * description, every record of every topic, and the stores. The C# side of the test reads the same scripts.
 */
public final class TopologyPeer {
    /** Windows are in the stores that applications have by default; in memory, some behave differently. */
    public static final class StoreKinds extends BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers {
        private final DslStoreSuppliers usual = new BuiltInDslStoreSuppliers.RocksDBDslStoreSuppliers();

        /** Stores with headers are on disk only. */
        @Override
        public KeyValueBytesStoreSupplier keyValueStore(final DslKeyValueParams params) {
            return params.dslStoreFormat() == DslStoreFormat.HEADERS
                ? usual.keyValueStore(params)
                : super.keyValueStore(params);
        }

        @Override
        public WindowBytesStoreSupplier windowStore(final DslWindowParams params) {
            return usual.windowStore(params);
        }

        @Override
        public SessionBytesStoreSupplier sessionStore(final DslSessionParams params) {
            return usual.sessionStore(params);
        }
    }

    private final StreamsBuilder builder = new StreamsBuilder(new TopologyConfig(new StreamsConfig(Map.of(
        StreamsConfig.APPLICATION_ID_CONFIG, "test",
        StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "none:1",
        // Repartition topics do not move before processors that change the values (KAFKA-19668).
        "__enable.process.processValue.fix__", true,
        StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, "0",
        StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG, StoreKinds.class))));
    private final Map<String, KStream<String, String>> streams = new HashMap<>();
    private final Map<String, KTable<String, String>> tables = new HashMap<>();
    private final Map<String, GlobalKTable<String, String>> globals = new HashMap<>();

    private boolean keepsHeaders;

    private static String stateFolder;

    public static void main(final String[] args) throws Exception {
        stateFolder = args[1] + "-state";
        try (BufferedReader in = Files.newBufferedReader(Path.of(args[0]));
             PrintWriter out = new PrintWriter(Files.newBufferedWriter(Path.of(args[1])))) {
            String line;
            while ((line = in.readLine()) != null) {
                out.println(line);
                final List<String[]> script = new ArrayList<>();
                while (!(line = in.readLine()).equals("end")) {
                    script.add(line.split(" "));
                }
                try {
                    new TopologyPeer().run(script, out);
                } catch (final Throwable failure) {
                    final boolean ofOptimizer = String.valueOf(failure.getMessage()).startsWith("Found a null keyChangingChild");
                    out.println(ofOptimizer ? "optimizer failed" : "failed");
                    System.err.println(failure);
                    for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
                        System.err.println("  " + cause);
                    }
                }
                out.println("end");
            }
        }
    }

    private void run(final List<String[]> script, final PrintWriter out) throws Exception {
        final Properties config = new Properties();
        config.put(StreamsConfig.APPLICATION_ID_CONFIG, "test");
        config.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "none:1");
        config.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        config.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        config.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, "0");
        config.put(StreamsConfig.STATE_DIR_CONFIG, stateFolder);
        config.put(StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG, StoreKinds.class);
        int next = 0;
        for (; next < script.size() && !script.get(next)[0].equals("run"); next++) {
            final String[] line = script.get(next);
            if (line[0].equals("cache")) {
                config.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, line[1]);
            } else if (line[0].equals("headers")) {
                keepsHeaders = true;
                config.put(StreamsConfig.DSL_STORE_FORMAT_CONFIG, StreamsConfig.DSL_STORE_FORMAT_HEADERS);
            } else if (line[0].equals("optimize")) {
                config.put(StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG, StreamsConfig.OPTIMIZE);
            } else {
                build(line);
            }
        }
        final Topology topology = builder.build(config);
        out.println(topology.describe());
        try (TopologyTestDriver driver = new TopologyTestDriver(topology, config, java.time.Instant.EPOCH)) {
            final Map<String, TestInputTopic<String, String>> inputs = new HashMap<>();
            for (next++; next < script.size(); next++) {
                final String[] line = script.get(next);
                if (line[0].equals("advance")) {
                    driver.advanceWallClockTime(Duration.ofMillis(Long.parseLong(line[1])));
                } else {
                    inputs.computeIfAbsent(line[1],
                            topic -> driver.createInputTopic(topic, new StringSerializer(), new StringSerializer()))
                        .pipeInput(new TestRecord<>(
                            value(line[2]), value(line[3]), headersOf(value(line[3])), Long.parseLong(line[4])));
                }
            }
            dumpTopics(driver, keepsHeaders, out);
            dumpStores(driver, out);
            dumpGroupTopology(topology, config, out);
        }
    }

    /// What a member of a streams group would tell; only Kafka's own classes make it.
    @SuppressWarnings("unchecked")
    private static void dumpGroupTopology(final Topology topology, final Properties config, final PrintWriter out)
        throws Exception {
        final Field field = Topology.class.getDeclaredField("internalTopologyBuilder");
        field.setAccessible(true);
        final Method subtopologies = StreamThread.class.getDeclaredMethod(
            "initBrokerTopology", StreamsConfig.class, InternalTopologyBuilder.class);
        subtopologies.setAccessible(true);
        final Method message = Class
            .forName("org.apache.kafka.clients.consumer.internals.StreamsGroupHeartbeatRequestManager$HeartbeatState")
            .getDeclaredMethod("fromStreamsToHeartbeatRequest", Map.class);
        message.setAccessible(true);
        final Object known;
        try {
            known = subtopologies.invoke(null, new StreamsConfig(config), field.get(topology));
        } catch (final InvocationTargetException refusal) {
            // Java does not run topologies in a streams group whose cogroups have sources of several subtopologies.
            out.println("group refused");
            return;
        }

        for (final Subtopology one : (List<Subtopology>) message.invoke(null, known)) {
            out.println("group " + one.subtopologyId() + " " + String.join(",", one.sourceTopics()) + " "
                + String.join(",", one.repartitionSinkTopics()));
            one.repartitionSourceTopics().forEach(topic -> dumpTopic(topic, out));
            one.stateChangelogTopics().forEach(topic -> dumpTopic(topic, out));
            one.copartitionGroups().forEach(group -> out.println(
                "copartitioned " + text(group.sourceTopics()) + " " + text(group.repartitionSourceTopics())));
        }
    }

    private static void dumpTopic(final TopicInfo topic, final PrintWriter out) {
        out.println(topic.name() + " " + topic.partitions() + " " + topic.replicationFactor() + " "
            + topic.topicConfigs().stream().map(entry -> entry.key() + "=" + entry.value())
                .collect(Collectors.joining(",")));
    }

    private static String text(final List<Short> numbers) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    /** A header with the value of its record; null for a deletion. */
    private Headers headersOf(final String value) {
        return keepsHeaders
            ? new RecordHeaders().add("of", value == null ? null : value.getBytes(StandardCharsets.UTF_8))
            : new RecordHeaders();
    }

    private static String value(final String text) {
        return text.equals("-") ? null : text;
    }

    private void build(final String[] line) {
        final String id = line[1];
        switch (line[0]) {
            case "stream" -> streams.put(id, builder.stream(line[2]));
            case "table" -> tables.put(id, line.length > 3
                ? builder.table(line[2], Materialized.as(line[3]))
                : builder.table(line[2]));
            case "versioned" -> tables.put(id, builder.table(line[2], Materialized.as(
                Stores.persistentVersionedKeyValueStore(line[3], Duration.ofMillis(Long.parseLong(line[4]))))));
            case "global" -> globals.put(id, builder.globalTable(line[2]));
            case "totable" -> tables.put(id, line.length > 3
                ? streams.get(line[2]).toTable(Materialized.as(line[3]))
                : streams.get(line[2]).toTable());
            case "tostream" -> streams.put(id, tables.get(line[2]).toStream());
            case "to" -> streams.get(id).to(line[2]);
            default -> {
                if (!buildStream(line, id) && !buildTable(line, id) && !buildJoin(line, id) && !buildWindowed(line, id)) {
                    throw new IllegalArgumentException("unknown operation " + line[0]);
                }
            }
        }
    }

    private boolean buildStream(final String[] line, final String id) {
        final KStream<String, String> from = streams.get(line[2]);
        switch (line[0]) {
            case "filter" -> streams.put(id, from.filter(TopologyPeer::keeps));
            case "filternot" -> streams.put(id, from.filterNot(TopologyPeer::keeps, Named.as("not-" + id)));
            case "selectkey" -> streams.put(id, from.selectKey(TopologyPeer::otherKey));
            case "map" -> streams.put(id, from.map((key, value) -> KeyValue.pair(otherKey(key, value), changed(value))));
            case "mapvalues" -> streams.put(id, from.mapValues(TopologyPeer::changed));
            case "flatmap" -> streams.put(id, from.flatMap(
                (key, value) -> List.of(KeyValue.pair(key, value), KeyValue.pair(otherKey(key, value), value))));
            case "flatmapvalues" -> streams.put(id, from.flatMapValues(value -> List.of(text(value) + "1", text(value) + "2")));
            case "peek" -> streams.put(id, from.peek((key, value) -> { }));
            case "merge" -> streams.put(id, from.merge(streams.get(line[3])));
            case "repartition" -> streams.put(id, line.length > 3
                ? from.repartition(Repartitioned.as(line[3]))
                : from.repartition());
            case "split" -> {
                final Map<String, KStream<String, String>> branches = from.split(Named.as("split-" + id + "-"))
                    .branch(TopologyPeer::keeps)
                    .branch((key, value) -> text(value).length() % 2 == 0, Branched.as("even"))
                    .defaultBranch();
                streams.put(id + "a", branches.get("split-" + id + "-1"));
                streams.put(id + "b", branches.get("split-" + id + "-even"));
                streams.put(id + "c", branches.get("split-" + id + "-0"));
            }
            case "count", "reduce", "aggregate" -> aggregate(line, id, from);
            case "cogroup", "cogrouptwice" -> {
                final CogroupedKStream<String, String> groups = from.groupByKey()
                    .cogroup((String key, String value, String total) -> added(total, value))
                    .cogroup(streams.get(line[3]).groupBy(TopologyPeer::otherKey),
                        (String key, String value, String total) -> added(total, "x" + text(value)));
                tables.put(id, groups.aggregate(() -> "0"));
                if (line[0].equals("cogrouptwice")) {
                    groups.windowedBy(TimeWindows.ofSizeWithNoGrace(millis("20"))).aggregate(() -> "0",
                        Materialized.<String, String, WindowStore<Bytes, byte[]>>as("windows-" + id)
                            .withRetention(millis("100000")));
                }
            }
            case "processvalues" -> streams.put(id, from.processValues(remembering("seen-" + id)));
            case "keepheaders" -> streams.put(id, from.processValues(keepingHeaders(id)));
            default -> {
                return false;
            }
        }
        return true;
    }

    private abstract static class Transformer implements ValueTransformerWithKey<String, String, String> {
        ProcessorContext context;

        @Override
        public void init(final ProcessorContext context) {
            this.context = context;
        }

        @Override
        public void close() {
        }
    }

    private static StoreBuilder<KeyValueStore<String, String>> texts(final String name) {
        return Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore(name), Serdes.String(), Serdes.String());
    }

    /** Adds the number of calls for the key to the value. */
    private static ValueTransformerWithKeySupplier<String, String, String> counting(final String storeName) {
        return () -> new Transformer() {
            @Override
            public String transform(final String key, final String value) {
                final KeyValueStore<String, String> store = context.getStateStore(storeName);
                final String before = store.get(key);
                final String calls = (before == null ? "" : before) + "i";
                store.put(key, calls);
                return value == null ? null : cut(value + calls);
            }
        };
    }

    /** Forwards each value together with the previous one of its key. */
    private static FixedKeyProcessorSupplier<String, String, String> remembering(final String storeName) {
        return new FixedKeyProcessorSupplier<>() {
            @Override
            public Set<StoreBuilder<?>> stores() {
                return Set.of(texts(storeName));
            }

            @Override
            public FixedKeyProcessor<String, String, String> get() {
                return new ContextualFixedKeyProcessor<>() {
                    @Override
                    public void process(final FixedKeyRecord<String, String> record) {
                        final KeyValueStore<String, String> store = context().getStateStore(storeName);
                        final String key = text(record.key());
                        final String before = store.get(key);
                        store.put(key, record.value());
                        context().forward(record.withValue(joined(before, record.value())));
                    }
                };
            }
        };
    }

    /** Forwards each value together with the previous one of its key, and with its headers. */
    private static FixedKeyProcessorSupplier<String, String, String> keepingHeaders(final String id) {
        final Duration retention = Duration.ofMillis(100000);
        return new FixedKeyProcessorSupplier<>() {
            @Override
            public Set<StoreBuilder<?>> stores() {
                return new LinkedHashSet<>(List.of(
                    Stores.timestampedKeyValueStoreWithHeadersBuilder(
                        Stores.persistentTimestampedKeyValueStoreWithHeaders("rows-" + id),
                        Serdes.String(), Serdes.String()),
                    Stores.timestampedWindowStoreWithHeadersBuilder(
                        Stores.persistentTimestampedWindowStoreWithHeaders(
                            "times-" + id, retention, Duration.ofMillis(10), false),
                        Serdes.String(), Serdes.String()),
                    Stores.sessionStoreWithHeadersBuilder(
                        Stores.persistentSessionStoreWithHeaders("sessions-" + id, retention),
                        Serdes.String(), Serdes.String())));
            }

            @Override
            public FixedKeyProcessor<String, String, String> get() {
                return new ContextualFixedKeyProcessor<>() {
                    @Override
                    public void process(final FixedKeyRecord<String, String> record) {
                        final TimestampedKeyValueStoreWithHeaders<String, String> rows =
                            context().getStateStore("rows-" + id);
                        final TimestampedWindowStoreWithHeaders<String, String> times =
                            context().getStateStore("times-" + id);
                        final SessionStoreWithHeaders<String, String> sessions =
                            context().getStateStore("sessions-" + id);
                        final String key = text(record.key());
                        final long time = record.timestamp();
                        final ValueTimestampHeaders<String> before = rows.get(key);
                        if (record.value() == null) {
                            rows.delete(key);
                        } else {
                            final ValueTimestampHeaders<String> row =
                                ValueTimestampHeaders.make(record.value(), time, record.headers());
                            rows.put(key, row);
                            times.put(key, row, time / 10 * 10);
                            sessions.put(new Windowed<>(key, new SessionWindow(time, time)),
                                AggregationWithHeaders.make(record.value(), record.headers()));
                        }
                        context().forward(record
                            .withValue(joined(before == null ? null : before.value(), record.value()))
                            .withHeaders(before == null ? new RecordHeaders() : before.headers()));
                    }
                };
            }
        };
    }

    /** Arguments: the stream, how it is grouped, and the kind of store. */
    private void aggregate(final String[] line, final String id, final KStream<String, String> from) {
        final KGroupedStream<String, String> group = switch (line[3]) {
            case "key" -> from.groupByKey();
            case "other" -> from.groupBy(TopologyPeer::otherKey);
            default -> from.groupBy(TopologyPeer::otherKey, Grouped.as("group-" + id));
        };
        if (line[0].equals("count")) {
            final Materialized<String, Long, KeyValueStore<Bytes, byte[]>> store = store(line[4], id);
            tables.put(id, (store == null ? group.count() : group.count(store)).mapValues(count -> "n" + count));
        } else {
            final Materialized<String, String, KeyValueStore<Bytes, byte[]>> store = store(line[4], id);
            if (line[0].equals("reduce")) {
                tables.put(id, store == null ? group.reduce(TopologyPeer::added) : group.reduce(TopologyPeer::added, store));
            } else {
                tables.put(id, store == null
                    ? group.aggregate(() -> "0", (key, value, total) -> added(total, value))
                    : group.aggregate(() -> "0", (key, value, total) -> added(total, value), store));
            }
        }
    }

    private static <V, S extends StateStore> Materialized<String, V, S> store(final String kind, final String id) {
        return switch (kind) {
            case "default" -> null;
            case "named" -> Materialized.as("store-" + id);
            case "unnamed" -> Materialized.with(Serdes.String(), null);
            case "uncached" -> Materialized.<String, V, S>as("store-" + id).withCachingDisabled();
            default -> Materialized.<String, V, S>as("store-" + id).withLoggingDisabled();
        };
    }

    private static <V, S extends StateStore> Materialized<String, V, S> windowed(final String[] line, final String id) {
        final Materialized<String, V, S> store = store(line[8], id);
        return line[9].equals("-") ? store : store.withRetention(millis(line[9]));
    }

    private boolean buildTable(final String[] line, final String id) {
        final KTable<String, String> from = tables.get(line[2]);
        switch (line[0]) {
            case "tfilter" -> tables.put(id, line.length > 3
                ? from.filter(TopologyPeer::keeps, Materialized.as(line[3]))
                : from.filter(TopologyPeer::keeps));
            case "tmapvalues" -> tables.put(id, line.length > 3
                ? from.mapValues(TopologyPeer::changed, Materialized.as(line[3]))
                : from.mapValues(TopologyPeer::changed));
            case "ttransformvalues" -> {
                if (line.length > 3) {
                    builder.addStateStore(texts("calls-" + id));
                    tables.put(id, from.transformValues(
                        counting("calls-" + id), Materialized.as(line[3]), "calls-" + id));
                } else {
                    tables.put(id, from.transformValues(() -> new Transformer() {
                        @Override
                        public String transform(final String key, final String value) {
                            return changed(value);
                        }
                    }));
                }
            }
            case "tcount" -> tables.put(id, regrouped(from).count().mapValues(count -> "n" + count));
            case "treduce" -> tables.put(id, regrouped(from).reduce(TopologyPeer::added, TopologyPeer::removed));
            case "taggregate" -> tables.put(id, regrouped(from).aggregate(() -> "0",
                (key, value, total) -> added(total, value), (key, value, total) -> removed(total, value)));
            default -> {
                return false;
            }
        }
        return true;
    }

    private static KGroupedTable<String, String> regrouped(final KTable<String, String> table) {
        return table.groupBy((key, value) -> KeyValue.pair(otherKey(key, value), value));
    }

    private boolean buildJoin(final String[] line, final String id) {
        final KStream<String, String> stream = streams.get(line[2]);
        final KTable<String, String> table = tables.get(line[2]);
        switch (line[0]) {
            case "join", "leftjoin", "outerjoin" -> {
                final KStream<String, String> other = streams.get(line[3]);
                final JoinWindows windows = JoinWindows.ofTimeDifferenceAndGrace(millis(line[4]), millis(line[5]))
                    .after(millis(line[6]));
                streams.put(id, switch (line[0]) {
                    case "join" -> stream.join(other, TopologyPeer::joined, windows);
                    case "leftjoin" -> stream.leftJoin(other, TopologyPeer::joined, windows);
                    default -> stream.outerJoin(other, TopologyPeer::joinedAt, windows);
                });
            }
            case "tablejoin" -> streams.put(id, stream.join(tables.get(line[3]), TopologyPeer::joined, waiting(line)));
            case "tableleftjoin" -> streams.put(id,
                stream.leftJoin(tables.get(line[3]), TopologyPeer::joined, waiting(line)));
            case "globaljoin" -> streams.put(id,
                stream.join(globals.get(line[3]), TopologyPeer::otherKey, TopologyPeer::joined));
            case "globalleftjoin" -> streams.put(id,
                stream.leftJoin(globals.get(line[3]), TopologyPeer::otherKey, TopologyPeer::joinedAt));
            case "tjoin" -> tables.put(id, line.length > 4
                ? table.join(tables.get(line[3]), TopologyPeer::joined, Materialized.as(line[4]))
                : table.join(tables.get(line[3]), TopologyPeer::joined));
            case "suppressedjoin" -> streams.put(id, table
                .suppress(Suppressed.untilTimeLimit(millis("20"), Suppressed.BufferConfig.unbounded()))
                .join(tables.get(line[3]), TopologyPeer::joined).toStream());
            case "tleftjoin" -> tables.put(id, table.leftJoin(tables.get(line[3]), TopologyPeer::joined));
            case "touterjoin" -> tables.put(id, table.outerJoin(tables.get(line[3]), TopologyPeer::joined));
            case "fkjoin" -> tables.put(id,
                table.join(tables.get(line[3]), value -> otherKey(value, value), TopologyPeer::joined));
            case "fkleftjoin" -> tables.put(id,
                table.leftJoin(tables.get(line[3]), value -> otherKey(value, value), TopologyPeer::joined));
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Arguments: the stream, the operation, size, advance and grace, when results are sent, and the kind of store. */
    private boolean buildWindowed(final String[] line, final String id) {
        if (!line[0].startsWith("window")) {
            return false;
        }
        final KGroupedStream<String, String> group =
            streams.get(line[2]).groupByKey(Grouped.with(Serdes.String(), Serdes.String()));
        final EmitStrategy strategy = line[7].equals("close") ? EmitStrategy.onWindowClose() : EmitStrategy.onWindowUpdate();
        final KTable<Windowed<String>, ?> table;
        if (line[0].equals("windowsession")) {
            final SessionWindowedKStream<String, String> sessions = group
                .windowedBy(SessionWindows.ofInactivityGapAndGrace(millis(line[4]), millis(line[6])))
                .emitStrategy(strategy);
            final Materialized<String, Long, SessionStore<Bytes, byte[]>> counts = windowed(line, id);
            final Materialized<String, String, SessionStore<Bytes, byte[]>> store = windowed(line, id);
            table = switch (line[3]) {
                case "count" -> counts == null ? sessions.count() : sessions.count(counts);
                case "reduce" -> store == null ? sessions.reduce(TopologyPeer::added) : sessions.reduce(TopologyPeer::added, store);
                default -> store == null
                    ? sessions.aggregate(() -> "0", (key, value, total) -> added(total, value),
                        (key, one, other) -> added(one, other))
                    : sessions.aggregate(() -> "0", (key, value, total) -> added(total, value),
                        (key, one, other) -> added(one, other), store);
            };
        } else {
            final TimeWindowedKStream<String, String> windows = (line[0].equals("windowsliding")
                ? group.windowedBy(SlidingWindows.ofTimeDifferenceAndGrace(millis(line[4]), millis(line[6])))
                : group.windowedBy(TimeWindows.ofSizeAndGrace(millis(line[4]), millis(line[6])).advanceBy(millis(line[5]))))
                .emitStrategy(strategy);
            final Materialized<String, Long, WindowStore<Bytes, byte[]>> counts = windowed(line, id);
            final Materialized<String, String, WindowStore<Bytes, byte[]>> store = windowed(line, id);
            table = switch (line[3]) {
                case "count" -> counts == null ? windows.count() : windows.count(counts);
                case "reduce" -> store == null ? windows.reduce(TopologyPeer::added) : windows.reduce(TopologyPeer::added, store);
                default -> store == null
                    ? windows.aggregate(() -> "0", (key, value, total) -> added(total, value))
                    : windows.aggregate(() -> "0", (key, value, total) -> added(total, value), store);
            };
        }
        final KTable<Windowed<String>, ?> sent = switch (line[7]) {
            case "suppress" -> table.suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()));
            case "limit" -> table.suppress(Suppressed.untilTimeLimit(
                Duration.ofMillis(30), Suppressed.BufferConfig.maxRecords(3).emitEarlyWhenFull()));
            default -> table;
        };
        streams.put(id, sent.toStream()
            .filter((key, value) -> value != null)
            .map((key, value) -> KeyValue.pair(key.toString(), value.toString())));
        return true;
    }

    /** The last argument of a join with a table, if it is there, is a grace period. */
    private static Joined<String, String, String> waiting(final String[] line) {
        final Joined<String, String, String> joined = Joined.with(null, null, null);
        return line.length > 4 ? joined.withGracePeriod(millis(line[4])) : joined;
    }

    private static Duration millis(final String text) {
        return Duration.ofMillis(Long.parseLong(text));
    }

    private static String text(final String value) {
        return value == null ? "null" : value;
    }

    private static boolean keeps(final String key, final String value) {
        return value == null || value.charAt(value.length() - 1) % 3 != 0;
    }

    private static String otherKey(final String key, final String value) {
        return value == null ? key : "k" + value.charAt(value.length() - 1) % 4;
    }

    private static String changed(final String value) {
        return value == null ? null : cut(value + "m");
    }

    private static String added(final String total, final String value) {
        return cut(text(total) + "+" + text(value));
    }

    private static String removed(final String total, final String value) {
        return cut(text(total) + "-" + text(value));
    }

    private static String joined(final String one, final String other) {
        return cut("(" + text(one) + "," + text(other) + ")");
    }

    private static String joinedAt(final String key, final String one, final String other) {
        return cut(text(key) + ":(" + text(one) + "," + text(other) + ")");
    }

    private static String cut(final String value) {
        return value.length() > 40 ? value.substring(value.length() - 40) : value;
    }

    /** The driver's own methods cannot read records without a timestamp, which suppressions log. */
    @SuppressWarnings("unchecked")
    private static void dumpTopics(final TopologyTestDriver driver, final boolean withHeaders, final PrintWriter out)
        throws Exception {
        final Field field = TopologyTestDriver.class.getDeclaredField("outputRecordsByTopic");
        field.setAccessible(true);
        final Map<String, Queue<ProducerRecord<byte[], byte[]>>> topics =
            (Map<String, Queue<ProducerRecord<byte[], byte[]>>>) field.get(driver);
        for (final Map.Entry<String, Queue<ProducerRecord<byte[], byte[]>>> topic : new TreeMap<>(topics).entrySet()) {
            out.println("topic " + topic.getKey());
            final boolean suppressed = topic.getKey().contains("SUPPRESS") || topic.getKey().contains("-Buffer-");
            final List<String> lines = new ArrayList<>();
            for (final ProducerRecord<byte[], byte[]> record : topic.getValue()) {
                lines.add(bytes(record.key()) + " " + bytes(record.value())
                    + (suppressed ? "" : " " + record.timestamp() + (withHeaders ? text(record.headers()) : "")));
            }
            if (suppressed) {
                lines.sort(null);
            }
            lines.forEach(out::println);
        }
    }

    private static String text(final Headers headers) {
        final StringBuilder text = new StringBuilder();
        headers.forEach(header -> text.append(" ").append(header.key()).append("=").append(bytes(header.value())));
        return text.toString();
    }

    /** Printable bytes as text, so that a difference can be read. */
    private static String bytes(final byte[] bytes) {
        if (bytes == null) {
            return "-";
        }
        final String text = new String(bytes, StandardCharsets.ISO_8859_1);
        return text.chars().allMatch(c -> c > ' ' && c < 127) ? "'" + text + "'" : HexFormat.of().formatHex(bytes);
    }

    private static void dumpStores(final TopologyTestDriver driver, final PrintWriter out) {
        final Map<String, StateStore> stores = driver.getAllStateStores();
        for (final String name : new TreeSet<>(stores.keySet())) {
            final StateStore store = stores.get(name);
            if (name.contains("SUBSCRIPTION") || name.endsWith("-store")) {
                // Not a table. The names of stream joins end like this.
                continue;
            }

            if (store instanceof TimestampedKeyValueStore<?, ?> table) {
                out.println("store " + name);
                rows(table.all()).forEach(out::println);
            } else if (store instanceof TimestampedKeyValueStoreWithHeaders<?, ?> table) {
                out.println("store " + name);
                rows(table.all()).forEach(out::println);
            } else if (store instanceof TimestampedWindowStore<?, ?> windows) {
                // Its order depends on the kind of store.
                out.println("store " + name);
                rows(windows.all()).stream().sorted().forEach(out::println);
            } else if (store instanceof TimestampedWindowStoreWithHeaders<?, ?> windows) {
                out.println("store " + name);
                rows(windows.all()).stream().sorted().forEach(out::println);
            }
        }
    }

    private static <K, V> List<String> rows(final KeyValueIterator<K, V> rows) {
        final List<String> lines = new ArrayList<>();
        try (rows) {
            while (rows.hasNext()) {
                final KeyValue<K, V> row = rows.next();
                if (row.value instanceof ValueTimestampHeaders<?> value) {
                    lines.add(row.key + " " + value.value() + " " + value.timestamp() + text(value.headers()));
                } else {
                    final ValueAndTimestamp<?> value = (ValueAndTimestamp<?>) row.value;
                    lines.add(row.key + " " + value.value() + " " + value.timestamp());
                }
            }
        }
        return lines;
    }
}
