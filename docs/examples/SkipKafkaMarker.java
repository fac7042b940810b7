import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Ends three transactions while their partitions have no leader, and prints what a consumer with read_committed then gets
 * (docs/findings/kafka-skipped-marker.md). It starts two brokers on loopback from its own class path, and needs no ordeal:
 *
 *   java -cp 'kafka/libs/*' SkipKafkaMarker.java [control]
 *
 * In the control, the partitions have their leader back before the transactions end.
 */
public class SkipKafkaMarker {
  static final List<String> TOPICS = List.of("abort-then-commit", "commit-then-abort", "commit-only");
  static final String CLUSTER = Uuid.randomUuid().toString();
  static Path folder;
  static String bootstrap;

  public static void main(String[] arguments) throws Exception {
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "error");
    folder = Files.createTempDirectory("skip-kafka-marker");
    Runtime.getRuntime().addShutdownHook(new Thread(SkipKafkaMarker::cleanUp));
    int controller = freePort();
    bootstrap = format(1, controller);
    format(2, controller);
    start(1);
    var second = start(2);
    var admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
    await("both brokers are up", () -> admin.describeCluster().nodes().get().size() == 2);
    // Broker 1 is the controller and the coordinator. Broker 2 has the records.
    createOn(admin, 1, List.of("__transaction_state"));
    createOn(admin, 2, TOPICS);
    var producers = TOPICS.stream().map(SkipKafkaMarker::producer).toList();
    for (int i = 0; i < 3; i++) begin(producers.get(i), TOPICS.get(i), i == 0 ? "aborted" : "committed");

    second.destroy();
    second.waitFor();
    await("the partitions have no leader", () -> leaders(admin) == 0);
    boolean isControl = List.of(arguments).contains("control");
    if (isControl) restart(admin);
    producers.get(0).abortTransaction();
    producers.get(1).commitTransaction();
    producers.get(2).commitTransaction();
    if (!isControl) restart(admin);

    begin(producers.get(0), TOPICS.get(0), "committed");
    producers.get(0).commitTransaction();
    begin(producers.get(1), TOPICS.get(1), "aborted");
    producers.get(1).abortTransaction();
    for (var topic : TOPICS) System.out.println(topic + ": " + read(topic));
    System.exit(0);
  }

  /** Prepares a broker's folder, and returns the address for clients. */
  static String format(int id, int controller) throws Exception {
    var address = "127.0.0.1:" + freePort();
    Files.write(properties(id), List.of(
        "node.id=" + id,
        "process.roles=" + (id == 1 ? "broker,controller" : "broker"),
        "listeners=PLAINTEXT://" + address + (id == 1 ? ",CONTROLLER://127.0.0.1:" + controller : ""),
        "controller.listener.names=CONTROLLER",
        "controller.quorum.voters=1@127.0.0.1:" + controller,
        "log.dirs=" + folder.resolve("data-" + id),
        "transaction.state.log.num.partitions=1"));
    if (java("kafka.tools.StorageTool", "format", "-t", CLUSTER, "-c", properties(id).toString()).waitFor() != 0)
      throw new IllegalStateException("The folder of broker " + id + " could not be formatted. Is a whole Kafka on the class path?");
    return address;
  }

  static Process start(int id) throws Exception {
    return java("kafka.Kafka", properties(id).toString());
  }

  static void restart(Admin admin) throws Exception {
    start(2);
    await("the partitions have a leader again", () -> leaders(admin) == TOPICS.size());
  }

  static void createOn(Admin admin, int broker, List<String> topics) throws Exception {
    admin.createTopics(topics.stream().map(name -> new NewTopic(name, Map.of(0, List.of(broker)))).toList()).all().get();
  }

  static long leaders(Admin admin) throws Exception {
    var topics = admin.describeTopics(TOPICS).allTopicNames().get().values();
    return topics.stream().map(topic -> topic.partitions().get(0).leader()).filter(node -> node != null && !node.isEmpty()).count();
  }

  static KafkaProducer<String, String> producer(String id) {
    var config = Map.<String, Object>of("bootstrap.servers", bootstrap, "transactional.id", id);
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  static void begin(KafkaProducer<String, String> producer, String topic, String value) throws Exception {
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(topic, value)).get();
  }

  static List<String> read(String topic) {
    var config = Map.<String, Object>of("bootstrap.servers", bootstrap, "isolation.level", "read_committed", "auto.offset.reset", "earliest");
    var values = new ArrayList<String>();
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(new TopicPartition(topic, 0)));
      for (long end = System.nanoTime() + 3_000_000_000L; System.nanoTime() < end; )
        consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
    }
    return values;
  }

  static void await(String what, Callable<Boolean> holds) throws Exception {
    for (long end = System.nanoTime() + 60_000_000_000L; !holds.call(); Thread.sleep(200))
      if (System.nanoTime() > end) throw new IllegalStateException("After a minute, it is still not true that " + what + ".");
  }

  static Process java(String... arguments) throws Exception {
    var launcher = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var command = new ArrayList<>(List.of(launcher, "-Xmx512m", "-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
  }

  static Path properties(int id) {
    return folder.resolve(id + ".properties");
  }

  static int freePort() throws Exception {
    try (var socket = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  static void cleanUp() {
    for (var broker : ProcessHandle.current().children().toList()) {
      broker.destroyForcibly();
      broker.onExit().join();
    }
    try (var paths = Files.walk(folder)) {
      paths.sorted(Comparator.reverseOrder()).forEach(path -> path.toFile().delete());
    } catch (Exception error) {
      System.err.println(folder + " could not be removed: " + error);
    }
  }
}
