package io.quorate.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.client.Credentials;
import io.quorate.client.ServerKey;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DriverUrlTest {

    private static final String SECRET = "s3cr3t";

    @Test
    void ownSettingsStayAndAllOthersGoToTheWrappedDriver() throws SQLException {
        Properties defaults = new Properties();
        defaults.setProperty("user", "app");
        Properties properties = new Properties(defaults);
        properties.setProperty("quorateToken", SECRET);
        properties.put("quorateReadReplicas", true);
        properties.setProperty("autoReconnect", "true");

        DriverUrl url = new DriverUrl(
                "jdbc:quorate:mariadb://n1,[::1]:3001/sh%20op+/orders?a=%26&quorateToken=old&autoReconnect=true"
                        + "&quorateTls=TRUE&quorateSeeds=db1,db2:3307&socketTimeout=5",
                properties);

        assertThat(url.alias()).isEqualTo("sh op+");
        assertThat(url.nodes().endpoints())
                .containsExactly(URI.create("https://n1:3000/api"), URI.create("https://[::1]:3001/api"));
        assertThat(url.nodes().load().credentials()).containsExactly(Credentials.apiToken(SECRET));
        assertThat(url.nodes().toString()).doesNotContain(SECRET);
        assertThat(url.readsFromReplicas()).isTrue();
        assertThat(url.seeds()).containsExactly(new ServerKey("db1", 3306), new ServerKey("db2", 3307));
        assertThat(url.vendorUrl(new ServerKey("::2", 3306)))
                .isEqualTo("jdbc:mariadb://[::2]:3306/orders?a=%26&socketTimeout=5");
        assertThat(url.vendorProperties()).isEqualTo(Map.of("user", "app"));
    }

    @ParameterizedTest
    @CsvSource({
        "n1, '', https://n1:3000/api",
        "n1, quorateTls=, https://n1:3000/api",
        "n1, quorateTls=false, http://n1:3000/api",
        "127.0.0.1, '', http://127.0.0.1:3000/api",
        "127.0.0.1, quorateCaFile=ca.crt, https://127.0.0.1:3000/api"
    })
    void usesHttpsUnlessTheNodeIsLocalOrTlsIsStatedOff(String node, String query, URI endpoint) throws SQLException {
        DriverUrl url = new DriverUrl("jdbc:quorate:mysql://" + node + "/shop?" + query, new Properties());

        assertThat(url.nodes().endpoints()).containsExactly(endpoint);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "postgres://n1/shop?password=s3cr3t",
                "mysql://n1:3000?password=s3cr3t",
                "mysql:///shop?password=s3cr3t",
                "mysql://me:s3cr3t@n1/shop",
                "mysql://me:s3cr3t/x@n1/shop",
                "mysql://n1:99999/shop",
                "mysql://n1,,n2/shop",
                "mysql://n1/shop/db/more",
                "mysql://n1/shop&quorateToken=s3cr3t",
                "mysql://n1/shop;password=s3cr3t",
                "mysql://n1/shop/db&quorateToken=s3cr3t",
                "mysql://n1/sh%zop",
                "mysql://n1/shop?quorateTokens3cr3t",
                "mysql://n1/shop?quorateTokn=s3cr3t",
                "mysql://n1/shop?quorateToken=s3cr3t%",
                "mysql://n1/shop?quorateToken=s3cr3t+x",
                "mysql://n1/shop?quorateTokenFile=s3cr3t",
                "mysql://n1/shop?quorateTls=s3cr3t",
                "mysql://n1/shop?quorateWaitMilliseconds=-1",
                "mysql://n1/shop?quorateSeeds=me:s3cr3t@db1",
                "mysql://n1/shop?quorateCaFile=missing.pem",
                "mysql://n1/shop?quorateKeyFile=key.pem"
            })
    void aWrongUrlIsRefusedWithoutItsSecrets(String rest) {
        SQLException error = catchThrowableOfType(
                SQLException.class,
                () -> new DriverUrl(DriverUrl.PREFIX + rest, new Properties())
                        .nodes()
                        .load());

        assertThat(error.getSQLState()).isEqualTo("08001");
        assertThat((Throwable) error).hasNoCause().message().doesNotContain(SECRET);
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3cr3t", "s3cr3t\n", "s3cr3t\r\n\r\n", "\uFEFFs3cr3t\r\n", " s3cr3t\t"})
    void aTokenFileMayComeFromAnyEditor(String text, @TempDir Path folder) throws IOException, SQLException {
        Properties properties = new Properties();
        properties.setProperty(
                "quorateTokenFile",
                Files.writeString(folder.resolve("token"), text).toString());

        assertThat(new DriverUrl("jdbc:quorate:mysql://n1/shop", properties)
                        .nodes()
                        .load()
                        .credentials())
                .containsExactly(Credentials.apiToken(SECRET));
    }

    @Test
    void aUserReplacesTheToken() throws SQLException {
        NodeAccess nodes = new DriverUrl(
                        "jdbc:quorate:mysql://n1/shop?quorateToken=t&quorateUser=readonly&quoratePassword=+s3cr3t",
                        new Properties())
                .nodes();

        assertThat(nodes.load().credentials()).containsExactly(Credentials.basic("readonly", " " + SECRET));
        assertThat(nodes.toString()).doesNotContain(SECRET);
    }

    @Test
    void theDriverIsFoundByItsUrlAndLeavesOtherUrlsAlone() throws SQLException {
        assertThat(DriverManager.getDriver("jdbc:quorate:mysql://n1/shop")).isInstanceOf(QuorateDriver.class);
        assertThat(new QuorateDriver().connect("jdbc:mysql://db1/", null)).isNull();
    }

    @Test
    void theManualListsEverySetting() throws IOException {
        String manual = Files.readString(Path.of("docs/reference/jdbc-driver.md"));
        for (Option option : Option.values()) {
            assertThat(manual).contains("| `" + option.key + "` |");
        }
    }
}
