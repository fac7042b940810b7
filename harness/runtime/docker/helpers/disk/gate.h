// Every call that reads, writes, syncs or changes a name or a size passes this gate, where faults delay or fail it and triggers
// count or hold it. A call that has to wait is parked and answered later, so it holds up no other call.
#pragma once
#include <optional>
#include <random>

#include "last-calls.h"
#include "seen-calls.h"

// Without power, a call waits this long for its caller to be killed. The limit is for asynchronous I/O, which no signal ends.
constexpr double KILL_MS = 5000;

constexpr int64_t MILLION = 1000000;

enum Effect { SLOW, FAIL, LIE, FULL, EFFECTS };

struct Rule {
  int64_t fault;
  Effect effect;
  unsigned kinds;  // It has one bit for each kind of call.
  string glob;
  int64_t amount;  // This is the delay in microseconds, or the number of failures that are left.
  int64_t ppm;     // The rule hits this share of the matching calls.
  std::minstd_rand random{std::random_device()()};

  bool drawsHit() { return int64_t(random() % MILLION) < ppm; }
};

struct Trigger {
  Kind kind;
  string glob, to;
  bool isKind;                // `glob`, `to` and `of` are kinds of path, or their ends, and not globs.
  std::optional<Kind> later;  // If this is set, a matching call only starts the count of such calls.
  string of;                  // If this is not empty, only the later calls on such a path count.
  int64_t nth;
  Hold hold;
  double holdMs;
  bool stopsDisk;
  int64_t seen = 0;
  bool hasStarted = false;
  double stopsUntilMs = 0;
  string firedAt{};
  // The later calls that were counted, by the kind of their file. `lastKind` is that of the newest.
  std::map<string, int64_t> seenByKind{};
  string lastKind{};

  bool hasFired() const { return seen >= nth; }

  bool fits(const string &pattern, const string &path) const {
    if (!isKind) return matches(pattern, path);
    return pattern.starts_with('/') ? kindOfPath(path) == pattern : kindOfPath(path).ends_with("/" + pattern);
  }

  bool isOn(const string &pattern, const Call &call) const {
    return std::any_of(call.paths.begin(), call.paths.end(), [&](const string &path) { return fits(pattern, path); });
  }

  bool names(const Call &call) const {
    if (call.kind != kind) return false;
    if (!to.empty()) return fits(glob, call.paths.back()) && fits(to, call.paths.front());
    return isOn(glob, call);
  }

  // As in /proc, a suffix tells a file that has been deleted or replaced from the one that has its name now.
  static string fileOf(const Call &call) { return call.paths.front() + (call.isOnOldFile() ? " (deleted)" : ""); }

  bool counts(const Call &call) const {
    if (!later) return names(call);
    if (!hasStarted || call.kind != *later) return false;
    return of.empty() || (call.isOnOldFile() ? fits(of, fileOf(call)) : isOn(of, call));
  }

  void count(const Call &call) {
    seen++;
    if (!later) return;
    lastKind = kindOfPath(fileOf(call));
    seenByKind[lastKind]++;
  }
};

class Gate {
  std::list<Call> parked;
  bool isAbandoned = false;

  static bool applies(const Rule &rule, Effect effect, const Call &call) {
    return rule.effect == effect && (rule.kinds >> call.kind & 1) && rule.amount > 0 && call.isMatchedBy(rule.glob);
  }

  bool strikes(Effect effect, const Call &call) {
    bool hasStruck = false;
    for (Rule &rule : rules) {
      if (!applies(rule, effect, call) || !rule.drawsHit()) continue;
      affected[rule.fault][effect]++;
      hasStruck = true;
      if (effect == FAIL) rule.amount--;
    }
    return hasStruck;
  }

  void fire(Call &call) {
    for (auto &[id, trigger] : triggers) {
      if (trigger.hasFired() || !trigger.counts(call)) continue;
      trigger.count(call);
      if (!trigger.hasFired()) continue;
      trigger.firedAt = call.paths.front();
      call.firedTriggers[id] = trigger.hold;
    }
  }

  void hold(Call &call, Hold when) {
    for (auto [id, wanted] : call.firedTriggers) {
      if (wanted != when || !triggers.contains(id)) continue;
      call.heldBy.insert(id);
      Trigger &trigger = triggers.at(id);
      call.untilMs = std::max(call.untilMs, nowMs() + trigger.holdMs);
      if (trigger.stopsDisk) trigger.stopsUntilMs = call.untilMs;
    }
  }

  // Makes the call wait as long as the call of a trigger that stops the disk, and returns whether there is one.
  bool holdBehind(Call &call, double now) {
    if (call.kind == READ || call.isPaging) return false;
    for (auto &[id, trigger] : triggers) {
      if (now >= trigger.stopsUntilMs) continue;
      call.heldBy.insert(id);
      call.untilMs = std::max(call.untilMs, trigger.stopsUntilMs);
    }
    return !call.heldBy.empty();
  }

  // Takes a call that has been performed while the power was on.
  void note(Call &call) {
    for (auto &[id, trigger] : triggers) {
      if (call.error || !trigger.later || trigger.hasStarted || !trigger.names(call)) continue;
      trigger.hasStarted = true;
      call.startedTriggers.insert(id);
    }
    if (!call.error) seenCalls.note(call);
    lastCalls.note(call, call.error ? "failed" : "");
  }

  void delay(Call &call) {
    for (Rule &rule : rules) {
      if (!applies(rule, SLOW, call) || !rule.drawsHit()) continue;
      affected[rule.fault][SLOW]++;
      call.delayedBy.insert(rule.fault);
      call.untilMs = std::max(call.untilMs, nowMs() + rule.amount / 1e3);
    }
  }

  // Like Linux, this reports the loss to every open handle, because the pages of other writers are lost too.
  static void failSync(const Call &call) {
    call.inode->content->failWriteBack();
    for (auto &[handle, owesError] : call.inode->handles) owesError = handle != call.handle;
  }

  int perform(Call &call) {
    if (call.error || strikes(FAIL, call)) {
      if (call.kind == SYNC && call.inode->content) failSync(call);
      return call.error ? call.error : EIO;
    }
    int error = strikes(LIE, call) ? 0 : call.perform();
    return trouble.empty() ? error : EIO;
  }

  // Without power, the page cache still serves reads and writes until the process dies. Only the rest has to wait.
  static bool needsPower(const Call &call) {
    return !call.isPaging && (call.kind == SYNC || !call.heldBy.empty() || (call.kind == WRITE && disk.isOverLimit()));
  }

  // Ends a call whose caller is probably dying. The signal may have been another one, and a server that lives would take EIO for
  // a failed write, which may yet survive. So a call that has had its effect gets its result, and any other asks to be repeated.
  static void letGo(const Call &call) {
    if (call.next != Call::REPLY) fuse_reply_err(call.request, EINTR);
    else if (call.error) fuse_reply_err(call.request, call.error);
    else call.reply();
  }

  // Takes the call as far as it can go now, and returns whether it has been answered.
  bool advance(Call &call, double now) {
    for (;;) {
      if (disk.isCut && needsPower(call)) {
        call.killedByMs = std::min(call.killedByMs, now + KILL_MS);
        if (isAbandoned) fuse_reply_err(call.request, EIO);
        else if (now >= call.killedByMs || fuse_req_interrupted(call.request)) letGo(call);
        else return false;
        return true;
      }
      if (!disk.isCut && now < call.untilMs && !(call.heldBy.empty() && call.delayedBy.empty())) {
        if (!isKilling || call.isPaging || !fuse_req_interrupted(call.request)) return false;
        letGo(call);
        return true;
      }
      call.heldBy.clear();
      call.delayedBy.clear();
      call.untilMs = 0;
      switch (call.next) {
        case Call::HOLD_BEFORE:
          hold(call, BEFORE);
          call.next = Call::DELAY;
          break;
        case Call::DELAY:
          if (!disk.isCut) delay(call);
          call.next = Call::PERFORM;
          break;
        case Call::PERFORM:
          if (holdBehind(call, now)) break;
          call.error = perform(call);
          if (!disk.isCut && call.kind != READ) note(call);
          hold(call, AFTER);
          call.next = Call::REPLY;
          break;
        case Call::REPLY:
          if (call.error) fuse_reply_err(call.request, call.error);
          else call.reply();
          return true;
      }
    }
  }

 public:
  std::vector<Rule> rules;
  std::map<int64_t, Trigger> triggers;
  std::map<int64_t, int64_t[EFFECTS]> affected;  // The number of calls, by fault and effect.
  int64_t calls[KINDS] = {};
  SeenCalls seenCalls;
  LastCalls lastCalls;
  // The kernel reports every signal as an interrupt, so one is taken for a kill only while a kill is announced.
  bool isKilling = false;

  void pass(Call call) {
    calls[call.kind]++;
    if (call.paths.empty()) call.paths.push_back(call.inode->path());
    if (!disk.isCut) fire(call);
    if (!advance(call, nowMs())) parked.push_back(std::move(call));
  }

  // Returns when a parked call will next be due.
  double tick(double now) {
    double due = NEVER;
    for (auto call = parked.begin(); call != parked.end();) {
      if (advance(*call, now)) call = parked.erase(call);
      else due = std::min(due, disk.isCut ? call->killedByMs : call->untilMs), ++call;
    }
    return due;
  }

  bool isFull() const {
    return std::any_of(rules.begin(), rules.end(), [](const Rule &rule) { return rule.effect == FULL; });
  }

  int refuse() {
    for (const Rule &rule : rules) affected[rule.fault][FULL] += rule.effect == FULL;
    return ENOSPC;
  }

  void reset(int64_t fault) {
    std::erase_if(rules, [&](const Rule &rule) { return rule.fault == fault; });
    for (Call &call : parked) call.delayedBy.erase(fault);
  }

  bool isHolding(int64_t trigger) const {
    return std::any_of(parked.begin(), parked.end(), [&](const Call &call) { return call.isCaughtBy(trigger); });
  }

  bool isStopped(double now) const {
    return std::any_of(triggers.begin(), triggers.end(), [&](const auto &each) { return now < each.second.stopsUntilMs; });
  }

  // Lets the call that the trigger holds before its effect go on, to fail with this error. Returns null if there is no such call.
  const Call *failHeld(int64_t trigger, int64_t fault, int error) {
    for (Call &call : parked) {
      if (disk.isCut || !call.isCaughtBy(trigger) || call.next == Call::REPLY) continue;
      call.error = error;
      call.heldBy.erase(trigger);
      triggers.at(trigger).stopsUntilMs = 0;
      affected[fault][error == ENOSPC ? FULL : FAIL]++;
      return &call;
    }
    return nullptr;
  }

  // The server is being killed. A trigger stays for its next life, but must not count that life's calls from a call of this one.
  void endLife() {
    seenCalls.endLife();
    for (auto &[id, trigger] : triggers) {
      trigger.stopsUntilMs = 0;
      if (!trigger.later || trigger.hasFired()) continue;
      trigger.hasStarted = false;
      trigger.seen = 0;
      trigger.seenByKind.clear();
    }
  }

  bool isAboutToHold(int64_t trigger) const {
    return triggers.at(trigger).hold == AFTER && std::any_of(parked.begin(), parked.end(), [&](const Call &call) {
      return call.firedTriggers.contains(trigger) && call.next != Call::REPLY;
    });
  }

  void release(int64_t trigger) {
    triggers.erase(trigger);
    if (disk.isCut) return;
    for (Call &call : parked) call.heldBy.erase(trigger);
  }

  void cutPower() {
    if (disk.isCut) return;
    isAbandoned = false;
    disk.isCut = true;
    seenCalls.cut();
    lastCalls.cut(parked);
  }

  // Cuts the power, and lets no call wait any longer.
  void abandonCalls() {
    cutPower();
    endLife();
    isAbandoned = true;
    tick(nowMs());
  }
};

inline Gate gate;
