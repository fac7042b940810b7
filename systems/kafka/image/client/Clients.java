import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.NoOffsetForPartitionException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Makes one call of Apache's Java client for each line of its input. java.ts chooses the settings, and step-client.ts
 * decides the outcomes. It uses only what Kafka 3.7 and all later releases have. A log is partition 0 of a topic.
 */
public class Clients {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Map<Integer, Client> OPEN = new ConcurrentHashMap<>();

  public static void main(String[] arguments) throws IOException {
    var release = new Properties();
    release.load(KafkaProducer.class.getResourceAsStream("/kafka/kafka-version.properties"));
    System.out.println(JSON.createObjectNode().put("id", 0).put("value", "Apache's Java client " + release.getProperty("version")));
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      var request = JSON.readTree(line);
      int number = request.get("client").asInt();
      var client = OPEN.computeIfAbsent(number, any -> new Client());
      if (request.get("call").asText().equals("close")) OPEN.remove(number).interrupt();
      client.thread.execute(() -> carryOut(client, request));
    }
    Runtime.getRuntime().halt(0);
  }

  private static void carryOut(Client client, JsonNode request) {
    try {
      var result = client.call(request);
      CompletableFuture<?> outcome = result instanceof CompletableFuture<?> later ? later : CompletableFuture.completedFuture(result);
      outcome.whenComplete((value, error) -> System.out.println(answer(request, value, error)));
    } catch (Throwable error) {
      System.out.println(answer(request, null, error));
    }
  }

  private static ObjectNode answer(JsonNode request, Object value, Throwable error) {
    var answer = JSON.createObjectNode().put("id", request.get("id").asLong());
    if (error == null) answer.set("value", JSON.valueToTree(value));
    else {
      var described = answer.putObject("error").put("message", error + (error.getCause() == null ? "" : ", caused by " + error.getCause()));
      if (error instanceof ApiException) described.put("apiCode", Errors.forException(error).code()).put("apiId", Errors.forException(error).name());
    }
    return answer;
  }

  /** One producer or consumer. It has its own thread, so that a call which blocks delays no other client. */
  private static class Client implements ConsumerRebalanceListener {
    final ExecutorService thread = Executors.newSingleThreadExecutor();
    final List<Object> rebalances = new ArrayList<>();
    /** For each log that the consumer still has, the record that it polled last. */
    final Map<String, ConsumerRecord<String, String>> latest = new ConcurrentHashMap<>();
    volatile KafkaProducer<String, String> producer;
    volatile KafkaConsumer<String, String> consumer;

    Object call(JsonNode request) throws Exception {
      var name = request.get("call").asText();
      switch (name) {
        case "producer" -> producer = new KafkaProducer<>(config(request), new StringSerializer(), new StringSerializer());
        case "init" -> producer.initTransactions();
        case "begin" -> producer.beginTransaction();
        case "send" -> {
          var record = new ProducerRecord<>(request.get("log").asText(), 0, request.path("key").textValue(), request.path("value").textValue());
          // The thread does not wait, so that further records can join the batch.
          var offset = new CompletableFuture<Long>();
          producer.send(record, (stored, error) -> {
            if (error == null) offset.complete(stored.offset());
            else offset.completeExceptionally(error);
          });
          return offset;
        }
        // A consumer allows one thread at a time, and its own is idle while its transaction runs.
        case "send-offsets" -> {
          var member = OPEN.get(request.get("consumer").asInt());
          producer.sendOffsetsToTransaction(member.offsets(request), member.consumer.groupMetadata());
        }
        case "commit" -> producer.commitTransaction();
        case "abort" -> producer.abortTransaction();
        case "consumer" -> consumer = new KafkaConsumer<>(config(request), new StringDeserializer(), new StringDeserializer());
        case "assign" -> {
          latest.keySet().retainAll(logs(request));
          consumer.assign(logs(request).stream().map(log -> new TopicPartition(log, 0)).toList());
        }
        case "subscribe" -> consumer.subscribe(logs(request), this);
        case "poll" -> {
          return poll(Duration.ofMillis(request.get("ms").asLong()));
        }
        case "seek" -> offsets(request).forEach((log, offset) -> {
          if (consumer.assignment().contains(log)) consumer.seek(log, offset.offset());
        });
        case "commit-offsets" -> consumer.commitSync(offsets(request));
        case "close" -> {
          thread.shutdown();
          if (producer != null) producer.close(Duration.ZERO);
          if (consumer != null) consumer.close(Duration.ZERO);
        }
        default -> throw new IllegalArgumentException(name);
      }
      return null;
    }

    /** Ends the call that is under way, so that a closed client stops at once, like one that has crashed. */
    void interrupt() {
      if (consumer != null) consumer.wakeup();
      var closing = producer;
      if (closing != null) new Thread(() -> closing.close(Duration.ZERO)).start();
    }

    private Object poll(Duration wait) {
      var records = new HashMap<String, List<Object>>();
      try {
        for (var record : consumer.poll(wait)) {
          latest.put(record.topic(), record);
          records.computeIfAbsent(record.topic(), any -> new ArrayList<>()).add(List.of(record.offset(), String.valueOf(record.value())));
        }
      } catch (NoOffsetForPartitionException missing) {
        // Only a log without a committed offset is read from its beginning. A background thread may report that late.
        for (var log : missing.partitions())
          if (consumer.assignment().contains(log) && !latest.containsKey(log.topic())) consumer.seekToBeginning(List.of(log));
      }
      var answer = Map.of("records", records, "rebalances", List.copyOf(rebalances));
      rebalances.clear();
      return answer;
    }

    /** With the leader epoch of the record before an offset, the log's next owner ignores earlier leaders (KIP-320). */
    private Map<TopicPartition, OffsetAndMetadata> offsets(JsonNode request) {
      var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
      var given = request.get("offsets");
      given.fieldNames().forEachRemaining(log -> {
        long offset = given.get(log).asLong();
        var before = Optional.ofNullable(latest.get(log)).filter(record -> record.offset() + 1 == offset);
        offsets.put(new TopicPartition(log, 0), new OffsetAndMetadata(offset, before.flatMap(ConsumerRecord::leaderEpoch), ""));
      });
      return offsets;
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> logs) {
      note("assigned", logs);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> logs) {
      note("revoked", logs);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> logs) {
      note("lost", logs);
    }

    private void note(String kind, Collection<TopicPartition> logs) {
      logs.forEach(log -> latest.remove(log.topic()));
      if (!logs.isEmpty()) rebalances.add(List.of(kind, logs.stream().map(TopicPartition::topic).sorted().toList()));
    }
  }

  private static Map<String, Object> config(JsonNode request) {
    var config = new HashMap<String, Object>();
    var given = request.get("config");
    given.fieldNames().forEachRemaining(name -> config.put(name, given.get(name).asText()));
    return config;
  }

  private static List<String> logs(JsonNode request) {
    return List.of(JSON.convertValue(request.get("logs"), String[].class));
  }
}
