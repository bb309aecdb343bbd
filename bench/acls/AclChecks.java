import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.SecurityUtils;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/** bench/Micro/AclMeasurement.cs for Apache Kafka's authorizer, with the same arguments and output. */
public class AclChecks {
    record Client(KafkaPrincipal principal, InetAddress clientAddress) implements AuthorizableRequestContext {
        public String listenerName() { return "PLAINTEXT"; }
        public SecurityProtocol securityProtocol() { return SecurityProtocol.PLAINTEXT; }
        public int requestType() { return 0; }
        public int requestVersion() { return 9; }
        public String clientId() { return ""; }
        public int correlationId() { return 0; }
    }

    record Check(Client client, List<Action> actions) { }

    public static void main(String[] arguments) throws Exception {
        StandardAuthorizer authorizer = new StandardAuthorizer();
        authorizer.configure(Map.of("super.users", "User:admin"));
        authorizer.withPluginMetrics(new PluginMetricsImpl(new Metrics(), Map.of()));
        for (String line : Files.readAllLines(Path.of(arguments[0]))) {
            String[] row = line.split(" ");
            authorizer.addAcl(Uuid.randomUuid(), new StandardAcl(ResourceType.TOPIC, row[0], PatternType.valueOf(row[1]),
                row[2], row[3], AclOperation.WRITE, AclPermissionType.valueOf(row[4])));
        }
        authorizer.completeInitialLoad();

        List<Check> checks = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of(arguments[1]))) {
            String[] row = line.split(" ");
            ResourcePattern topic = new ResourcePattern(ResourceType.TOPIC, row[2], PatternType.LITERAL);
            checks.add(new Check(new Client(SecurityUtils.parseKafkaPrincipal(row[0]), InetAddress.getByName(row[1])),
                List.of(new Action(AclOperation.WRITE, topic, 1, false, false))));
        }

        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long duration = (long) (Double.parseDouble(arguments[2]) * 1e9);
        long start = System.nanoTime(), best = Long.MAX_VALUE, bytes = 0, allowed = 0;
        while (System.nanoTime() - start < duration || best == Long.MAX_VALUE) {
            long before = threads.getCurrentThreadAllocatedBytes(), began = System.nanoTime();
            allowed = 0;
            for (Check check : checks) {
                allowed += authorizer.authorize(check.client(), check.actions()).get(0) == AuthorizationResult.ALLOWED ? 1 : 0;
            }
            long ended = System.nanoTime();
            bytes = threads.getCurrentThreadAllocatedBytes() - before;
            best = ended - start > duration / 2 ? Math.min(best, ended - began) : best;
        }
        System.out.println((double) best / checks.size() + " " + (double) bytes / checks.size() + " " + allowed);
    }
}
