import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * Appends the ID of each new order to the file "orders". It reads from the port in the file "port", and starts again from its stored
 * offset when that port changes or Debezium fails.
 */
public final class OrderReader {

    private static final ObjectMapper JSON = new ObjectMapper();

    public static void main(String[] arguments) throws Exception {
        while (true) {
            String port = Files.readString(Path.of("port"));
            restartAtTransactionBoundary();
            DebeziumEngine<ChangeEvent<String, String>> engine = DebeziumEngine.create(Json.class)
                    .using(settings(port))
                    .notifying(OrderReader::append)
                    .build();
            Thread thread = new Thread(engine);
            thread.start();
            while (thread.isAlive() && Files.readString(Path.of("port")).equals(port)) {
                thread.join(100);
            }
            while (thread.isAlive()) {
                try {
                    engine.close();
                } catch (IllegalStateException isStartingOrStopping) {
                    System.err.println(isStartingOrStopping);
                }
                thread.join(500);
            }
            Thread.sleep(1000);
        }
    }

    /** The guide's step: otherwise Debezium skips the start of the new primary's first transaction. */
    @SuppressWarnings("unchecked")
    private static void restartAtTransactionBoundary() throws IOException, ClassNotFoundException {
        Path file = Path.of("offsets");
        if (!Files.exists(file)) {
            return;
        }
        Map<byte[], byte[]> offsets;
        try (ObjectInputStream in = new ObjectInputStream(Files.newInputStream(file))) {
            offsets = (Map<byte[], byte[]>) in.readObject();
        }
        for (Map.Entry<byte[], byte[]> offset : offsets.entrySet()) {
            ObjectNode fields = (ObjectNode) JSON.readTree(offset.getValue());
            offset.setValue(JSON.writeValueAsBytes(fields.remove(List.of("event", "row"))));
        }
        try (ObjectOutputStream out = new ObjectOutputStream(Files.newOutputStream(file))) {
            out.writeObject(offsets);
        }
    }

    private static Properties settings(String port) {
        Properties settings = new Properties();
        settings.put("name", "orders");
        settings.put("connector.class", "io.debezium.connector.mysql.MySqlConnector");
        settings.put("topic.prefix", "shop");
        settings.put("database.hostname", "127.0.0.1");
        settings.put("database.port", port);
        settings.put("database.user", "cdc");
        settings.put("database.password", "cdc");
        settings.put("database.server.id", "9002");
        settings.put("database.connectionTimeZone", "UTC");
        settings.put("driver.allowPublicKeyRetrieval", "true");
        settings.put("database.include.list", "shop");
        settings.put("include.schema.changes", "false");
        settings.put("snapshot.mode", "no_data");
        settings.put("errors.max.retries", "0");
        settings.put("poll.interval.ms", "50");
        settings.put("converter.schemas.enable", "false");
        settings.put("offset.storage", "org.apache.kafka.connect.storage.FileOffsetBackingStore");
        settings.put("offset.storage.file.filename", "offsets");
        settings.put("offset.flush.interval.ms", "0");
        settings.put("schema.history.internal", "io.debezium.storage.file.history.FileSchemaHistory");
        settings.put("schema.history.internal.file.filename", "history");
        return settings;
    }

    private static void append(ChangeEvent<String, String> event) {
        try {
            if (event.value() != null && event.destination().equals("shop.shop.orders")) {
                JsonNode change = JSON.readTree(event.value());
                if (change.path("op").asText().equals("c")) {
                    String line = change.path("after").path("id").asLong() + "\n";
                    Files.writeString(Path.of("orders"), line, StandardOpenOption.APPEND);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
