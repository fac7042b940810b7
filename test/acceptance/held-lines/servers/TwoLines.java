/** Logs two lines in a row, ten times a second. */
public class TwoLines {
  public static void main(String[] arguments) throws InterruptedException {
    for (;; Thread.sleep(100)) {
      long id = System.nanoTime();
      System.out.println("first " + id);
      System.out.println("second " + id);
    }
  }
}
