package io.quorate.app;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Lob;
import jakarta.persistence.PersistenceConfiguration;
import jakarta.persistence.Table;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.vendor.HibernateJpaDialect;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** An application with Spring's transactions and Hibernate, which detects its dialect through the driver. */
final class JdbcSpringApplication implements AutoCloseable {

    @Entity(name = "Item")
    @Table(name = "item")
    static class Item {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        long id;

        long n;

        @Lob
        byte[] data = {1, 2, 3};
    }

    private final EntityManagerFactory factory;
    private final EntityManager entities;
    private final TransactionTemplate writing;
    private final TransactionTemplate reading;

    JdbcSpringApplication(DataSource pool) {
        factory = new PersistenceConfiguration("orders")
                .managedClass(Item.class)
                .property("jakarta.persistence.nonJtaDataSource", pool)
                // As Spring's vendor adapter does, so that a transaction can set the connection read-only.
                .property("hibernate.connection.handling_mode", "DELAYED_ACQUISITION_AND_HOLD")
                .createEntityManagerFactory();
        entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        JpaTransactionManager transactions = new JpaTransactionManager(factory);
        transactions.setJpaDialect(new HibernateJpaDialect());
        writing = new TransactionTemplate(transactions);
        writing.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
        reading = new TransactionTemplate(transactions);
        reading.setReadOnly(true);
    }

    /** The second item gets its value from an update, which needs the generated key. */
    List<Long> saveTwoItems(long first) {
        writing.executeWithoutResult(status -> {
            Item item = new Item();
            item.n = first;
            entities.persist(item);
            Item updated = new Item();
            entities.persist(updated);
            updated.n = first + 1;
        });
        return List.of(first, first + 1);
    }

    /** The port of the server that runs a read-only transaction. */
    int readOnlyPort() {
        return reading.execute(status -> {
            entities.createQuery("from Item", Item.class).setMaxResults(3).getResultList();
            return ((Number) entities.createNativeQuery("SELECT @@port").getSingleResult()).intValue();
        });
    }

    @Override
    public void close() {
        factory.close();
    }
}
