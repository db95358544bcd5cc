package example;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import liquibase.database.Database;
import liquibase.database.DatabaseFactory;
import liquibase.resource.ClassLoaderResourceAccessor;
import org.flywaydb.core.Flyway;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Serves requests on eight threads. Answers each line of its input, which names a counter, on standard error. */
@SpringBootApplication
public class Shop {

    private static final AtomicLong WRITES = new AtomicLong();
    private static final AtomicLong REPLICA_READS = new AtomicLong();
    private static final AtomicLong ERRORS = new AtomicLong();
    private static final AtomicLong LONGEST_GAP = new AtomicLong();

    @Entity(name = "Purchase")
    public static class Purchase {
        @Id
        @GeneratedValue
        Long id;
    }

    @Service
    public static class Purchases {
        private final EntityManager entities;

        Purchases(EntityManager entities) {
            this.entities = entities;
        }

        /** The IDs come from a second connection, either before or after the transaction's first statement. */
        @Transactional
        public void add(boolean readsFirst) {
            if (readsFirst) {
                entities.find(Purchase.class, 1L);
            }
            for (int i = 0; i < 5; i++) {
                entities.persist(new Purchase());
            }
        }

        @Transactional(readOnly = true)
        public int readsOnReplica() {
            entities.find(Purchase.class, 1L);
            return ((Number) entities.createNativeQuery("SELECT @@read_only").getSingleResult()).intValue();
        }
    }

    public static void main(String[] arguments) throws Exception {
        ConfigurableApplicationContext context = SpringApplication.run(Shop.class, arguments);
        String url = context.getEnvironment().getRequiredProperty("spring.datasource.url");
        Flyway.configure().dataSource(url, "app", "app").load().validate();
        try (Database database = DatabaseFactory.getInstance()
                .openDatabase(url, "app", "app", null, new ClassLoaderResourceAccessor())) {
            if (!database.getShortName().equals("mysql")) {
                throw new IllegalStateException("Liquibase has chosen " + database.getShortName());
            }
        }
        for (int i = 0; i < 8; i++) {
            boolean readsFirst = i % 2 == 0;
            new Thread(() -> serve(context.getBean(Purchases.class), readsFirst)).start();
        }
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String name = input.readLine(); name != null; name = input.readLine()) {
            System.err.println(name + "="
                    + switch (name) {
                        case "writes" -> WRITES.get();
                        case "replicaReads" -> REPLICA_READS.get();
                        case "errors" -> ERRORS.get();
                        default -> LONGEST_GAP.getAndSet(0) / 1_000_000;
                    });
        }
        System.exit(0);
    }

    private static void serve(Purchases purchases, boolean readsFirst) {
        long lastSuccess = System.nanoTime();
        while (true) {
            try {
                purchases.add(readsFirst);
                WRITES.incrementAndGet();
                REPLICA_READS.addAndGet(purchases.readsOnReplica());
                LONGEST_GAP.accumulateAndGet(System.nanoTime() - lastSuccess, Math::max);
                lastSuccess = System.nanoTime();
            } catch (RuntimeException e) {
                ERRORS.incrementAndGet();
                System.out.println("A request has failed: " + e + ", caused by " + e.getCause());
            }
            LockSupport.parkNanos(50_000_000);
        }
    }
}
