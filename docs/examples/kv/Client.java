// The client of docs/guide/test-your-own-system.md in Java. Compile it with `javac Client.java` and test with --client 'java Client'
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.*;
import java.net.URI;
import java.net.http.*;
import java.util.regex.Pattern;

class Client {
  /** Enough JSON for what ordeal sends: one flat object a line, in whose texts no character needs an escape. */
  static String field(String line, String name) {
    var found = Pattern.compile("\"" + name + "\":\"?([^\",}]*)").matcher(line);
    return found.find() ? found.group(1) : "";
  }

  public static void main(String[] words) throws IOException {
    var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    var operations = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = operations.readLine()) != null; ) {
      boolean isRead = field(line, "f").equals("read");
      var to = HttpRequest.newBuilder(URI.create("http://" + System.getenv("ORDEAL_TARGET") + "/kv/" + field(line, "key")));
      var request = isRead ? to.GET() : to.PUT(HttpRequest.BodyPublishers.ofString(field(line, "value")));
      String answer = "\"ok\"";
      try {
        var sent = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
        var response = sent.get(Long.parseLong(field(line, "deadlineMs")), MILLISECONDS);
        if (response.statusCode() != 200) throw new IOException("status " + response.statusCode());
        String value = response.body().trim();
        if (isRead && !value.equals("0")) answer += ",\"value\":" + value; // a read of 0 found nothing
      } catch (Exception error) {
        // A read changes nothing, so it failed. A write may have happened: nobody knows.
        String why = error.toString().replaceAll("[^ !#-\\[\\]-~]", " ");
        answer = (isRead ? "\"fail\"" : "\"info\"") + ",\"error\":\"" + why + "\"";
      }
      System.out.println("{\"id\":" + field(line, "id") + ",\"type\":" + answer + "}");
    }
  }
}
