package io.quorate.app.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SyslogAppenderTest {

    @Test
    void sendsEachLineWithThePriorityOfItsLevel() throws IOException {
        try (DatagramSocket syslogDaemon = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            syslogDaemon.setSoTimeout(60_000);
            LoggerContext context = new LoggerContext();
            context.setMDCAdapter(new LogbackMDCAdapter());
            Logger logger = context.getLogger("test");
            Runnable removeAppender = SyslogAppender.install(
                    logger, List.of("logger", "-d", "-n", "127.0.0.1", "-P", "" + syslogDaemon.getLocalPort()));
            logger.debug("hidden");
            logger.info("two\nlines");
            logger.error("broken");
            removeAppender.run();

            List<String> receivedLines = new ArrayList<>();
            while (receivedLines.size() < 2) {
                DatagramPacket packet = new DatagramPacket(new byte[2048], 2048);
                syslogDaemon.receive(packet);
                receivedLines.add(new String(packet.getData(), 0, packet.getLength(), StandardCharsets.UTF_8));
            }
            assertThat(receivedLines)
                    .anyMatch(line -> line.matches("<14>.* quorate.*two.+lines"))
                    .anyMatch(line -> line.matches("<11>.*broken"));
        }
    }
}
