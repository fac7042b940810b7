// Writes replies.txt with Kafka's own schemas and encoder: java -cp kafka-clients-4.4.0.jar Replies.java > replies.txt
// A line has an API key, a version, a reply's body that names b1:9092, and the SHA-256 of that body with 127.0.0.1:40001.
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.types.*;
import org.apache.kafka.common.record.internal.MemoryRecords;

public record Replies(String host, int port) {
  public static void main(String[] arguments) throws Exception {
    for (short key : new short[] {0, 1, 3, 10, 60, 78, 79}) {
      var api = ApiMessageType.fromApiKey(key);
      for (short version = api.lowestSupportedVersion(); version <= api.highestSupportedVersion(true); version++) {
        var given = Base64.getEncoder().encodeToString(new Replies("b1", 9092).encode(api, version));
        var expected = MessageDigest.getInstance("SHA-256").digest(new Replies("127.0.0.1", 40001).encode(api, version));
        System.out.println(key + " " + version + " " + given + " " + HexFormat.of().formatHex(expected));
      }
    }
  }

  byte[] encode(ApiMessageType api, short version) {
    var struct = (Struct) fill("", api.responseSchemas()[version]);
    int headerTags = api.responseHeaderVersion(version);
    var bytes = ByteBuffer.allocate(headerTags + struct.sizeOf()).position(headerTags);
    struct.writeTo(bytes);
    return bytes.array();
  }

  Object fill(String name, Type type) {
    if (name.equals("host")) return host;
    if (name.equals("port")) return port;
    if (name.equals("rack")) return null;
    // With seven endpoints, the size of their tagged field grows from one byte to two.
    if (type.isArray()) return Collections.nCopies(name.equals("node_endpoints") ? 7 : 2, fill("", type.arrayElementType().get())).toArray();
    if (type instanceof Schema schema) {
      var struct = new Struct(schema);
      for (var field : schema.fields()) struct.set(field, fill(field.def.name, field.def.type));
      return struct;
    }
    if (type instanceof TaggedFields tagged) {
      var values = new TreeMap<Integer, Object>();
      tagged.fields().forEach((tag, field) -> values.put(tag, fill(field.name, field.type)));
      return values;
    }
    // The records look like the address, and must stay as they are.
    if (name.equals("records")) return MemoryRecords.readableRecords(ByteBuffer.wrap(HexFormat.of().parseHex("03623100002384")));
    if (type == Type.BOOLEAN) return true;
    if (type == Type.INT8) return (byte) 0x55;
    if (type == Type.INT16) return (short) 0x5555;
    if (type == Type.INT32) return 0x55555555;
    if (type == Type.INT64) return 0x5555555555555555L;
    return type == Type.UUID ? new Uuid(-1, -1) : "b1";
  }
}
