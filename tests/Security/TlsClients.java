import java.io.FileInputStream;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutionException;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Prints one line for each argument. For a file with properties of a client: "ok" if a large record was written and
 * read, else the error. For a certificate: the user that Apache Kafka makes of it by the rules in the first argument.
 */
public class TlsClients {
    public static void main(String[] arguments) throws Exception {
        var mapper = SslPrincipalMapper.fromRules(arguments[0]);
        for (String path : List.of(arguments).subList(1, arguments.length)) {
            try (var file = new FileInputStream(path)) {
                if (path.endsWith(".crt")) {
                    var certificate = (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(file);
                    System.out.println(mapper.getName(certificate.getSubjectX500Principal().getName()));
                } else {
                    var properties = new Properties();
                    properties.load(file);
                    System.out.println(roundTrip(properties));
                }
            }
        }
    }

    private static String roundTrip(Properties properties) throws Exception {
        String value = "0123456789".repeat(70_000);
        var partition = new TopicPartition("java", 0);
        long offset;
        try (var producer = new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
            offset = producer.send(new ProducerRecord<>(partition.topic(), 0, "key", value)).get().offset();
        } catch (ExecutionException error) {
            return error.getCause().getClass().getSimpleName();
        }

        try (var consumer = new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, offset);
            var records = consumer.poll(Duration.ofSeconds(60));
            consumer.close(Duration.ZERO);
            return !records.isEmpty() && records.iterator().next().value().equals(value) ? "ok" : "not read";
        }
    }
}
