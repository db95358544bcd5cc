package io.quorate.jdbc.frameworks;

import io.quorate.jdbc.QuorateDriver;
import java.sql.Connection;
import java.sql.Types;
import java.util.regex.Pattern;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.ResourceProvider;
import org.flywaydb.core.api.configuration.Configuration;
import org.flywaydb.core.internal.database.base.BaseDatabaseType;
import org.flywaydb.core.internal.database.base.Database;
import org.flywaydb.core.internal.jdbc.JdbcConnectionFactory;
import org.flywaydb.core.internal.jdbc.StatementInterceptor;
import org.flywaydb.core.internal.parser.Parser;
import org.flywaydb.core.internal.parser.ParsingContext;

/** Only opens the connection. Flyway then picks its own MySQL or MariaDB support by the server's name. */
public final class FlywayDatabaseType extends BaseDatabaseType {

    /** Everything from the first secret on, because older versions of Flyway hide only one match. */
    private static final Pattern SECRETS = Pattern.compile("(?:password|quorateToken)=(.*)", Pattern.CASE_INSENSITIVE);

    @Override
    public String getName() {
        return "Quorate";
    }

    @Override
    public int getNullType() {
        return Types.VARCHAR;
    }

    @Override
    public boolean handlesJDBCUrl(String url) {
        return new QuorateDriver().acceptsURL(url);
    }

    @Override
    public String getDriverClass(String url, ClassLoader loader) {
        return QuorateDriver.class.getName();
    }

    @Override
    public Pattern getJDBCCredentialsPattern() {
        return SECRETS;
    }

    @Override
    public boolean handlesDatabaseProductNameAndVersion(String name, String version, Connection connection) {
        return false;
    }

    @Override
    public Database<?> createDatabase(
            Configuration configuration, JdbcConnectionFactory connections, StatementInterceptor interceptor) {
        throw notADatabase();
    }

    @Override
    public Parser createParser(Configuration configuration, ResourceProvider resources, ParsingContext context) {
        throw notADatabase();
    }

    private static FlywayException notADatabase() {
        return new FlywayException("Quorate: Flyway has not recognized the server; add org.flywaydb:flyway-mysql");
    }
}
