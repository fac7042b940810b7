package billing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import org.springframework.amqp.core.Message;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** This Spring AMQP service has the defaults. With MODE=safest, its listener waits until the invoice is confirmed. */
@SpringBootApplication
public class Billing {
  private final RabbitTemplate template;

  Billing(RabbitTemplate template) {
    this.template = template;
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Billing.class, arguments);
  }

  @RabbitListener(queues = "${IN}")
  public void bill(Message order) throws Exception {
    var invoice = "{\"invoiceFor\": " + new String(order.getBody(), UTF_8) + "}";
    if (!template.getConnectionFactory().isPublisherConfirms()) {
      template.convertAndSend(System.getenv("OUT"), invoice);
      return;
    }
    var sent = new CorrelationData();
    template.convertAndSend("", System.getenv("OUT"), invoice, sent);
    if (!sent.getFuture().get(30, SECONDS).ack() || sent.getReturned() != null) {
      throw new IllegalStateException("The broker did not store an invoice.");
    }
  }
}
