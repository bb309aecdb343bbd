import java.io.FileReader;
import java.util.Map;
import java.util.Properties;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Metric;

/** For sasl.py: SaslClients ADDRESS FILE... prints for each file the topics that its user sees, or why it is refused. */
public class SaslClients {
    public static void main(String[] arguments) throws Exception {
        Thread[] threads = new Thread[arguments.length - 1];
        for (int i = 0; i < threads.length; i++) {
            String file = arguments[i + 1];
            Properties properties = new Properties();
            properties.load(new FileReader(file));
            properties.putAll(Map.of("bootstrap.servers", arguments[0], "default.api.timeout.ms", "120000"));
            threads[i] = new Thread(() -> System.out.println(file + " " + resultOf(properties)));
            threads[i].start();
        }
        for (Thread thread : threads) {
            thread.join();
        }
    }

    /** Goes on until the client has logged in again on the same connection. */
    static String resultOf(Properties properties) {
        try (Admin admin = Admin.create(properties)) {
            for (int round = 0; round < 300; round++) {
                TreeSet<String> topics = new TreeSet<>(admin.listTopics().names().get());
                for (Metric metric : admin.metrics().values()) {
                    if (metric.metricName().name().equals("successful-reauthentication-total") && (double) metric.metricValue() > 0) {
                        return String.join(",", topics);
                    }
                }
                Thread.sleep(200);
            }
            return "no re-authentication";
        } catch (ExecutionException | InterruptedException | KafkaException error) {
            Throwable cause = error;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            return "refused " + cause.getClass().getSimpleName();
        }
    }
}
