package example;

import io.quorate.client.ClientSettings;
import io.quorate.client.QuorateClient;
import io.quorate.client.ServerKey;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Scanner;

/** Arguments: node URLs and a server. Adds each input line as a tag, and prints the node used and the server's tags. */
public final class Tagger {
    public static void main(String[] arguments) {
        QuorateClient client = QuorateClient.of(ClientSettings.of(arguments[0]).withPatience(Duration.ofMinutes(1)));
        ServerKey server = ServerKey.parse(arguments[1]);
        Scanner input = new Scanner(System.in, StandardCharsets.UTF_8);
        while (input.hasNextLine()) {
            client.notes().tag(server, input.nextLine()).join();
            System.out.println(
                    client.endpoint().join() + " " + client.notes().tags(server).join());
        }
    }
}
