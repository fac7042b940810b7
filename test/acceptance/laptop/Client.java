// For each line on stdin, this sends 100 records, consumes them in a group, and prints how many it has seen in all.
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

public class Client {
  public static void main(String[] arguments) {
    Map<String, Object> settings = Map.of("bootstrap.servers", arguments[0], "group.id", "java", "auto.offset.reset", "earliest");
    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of("orders"));
    var seen = new HashSet<String>();
    int sent = 0;
    for (var lines = new Scanner(System.in); lines.hasNextLine(); lines.nextLine()) {
      for (int i = 0; i < 100; i++) producer.send(new ProducerRecord<>("orders", "java-" + sent++));
      while (seen.size() < sent)
        for (var record : consumer.poll(Duration.ofMillis(200))) if (record.value().startsWith("java-")) seen.add(record.value());
      System.out.println(seen.size());
    }
  }
}
