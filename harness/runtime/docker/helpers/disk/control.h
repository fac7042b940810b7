// The commands on stdin and their answers on stdout. ../../disk/protocol.ts documents them.
#pragma once
#include <sstream>
#include <stdexcept>

#include "damage.h"
#include "launcher-calls.h"

// The largest integer of JavaScript.
constexpr int64_t MOST = (int64_t{1} << 53) - 1;

// One line of input. A method that finds a mistake in it throws std::invalid_argument.
struct Request {
  int64_t id = 0;
  string command;
  std::map<string, string> parameters;

  explicit Request(const string &line) {
    std::istringstream words(line);
    words >> id >> command;
    for (string word; words >> word;) {
      size_t equals = std::min(word.find('='), word.size());
      string &value = parameters[word.substr(0, equals)];
      for (size_t at = equals + 1; at < word.size(); at += word[at] == '%' ? 3 : 1) {
        value += word[at] == '%' ? char(strtol(word.substr(at + 1, 2).c_str(), nullptr, 16)) : word[at];
      }
    }
  }

  bool has(const string &name) const { return parameters.contains(name); }
  string text(const string &name) const { return has(name) ? parameters.at(name) : ""; }

  int64_t integer(const string &name, int64_t least, int64_t most = MOST, std::optional<int64_t> fallback = {}) const {
    if (fallback && !has(name)) return *fallback;
    string digits = text(name);
    char *end;
    int64_t value = strtoll(digits.c_str(), &end, 10);
    if (!digits.empty() && !*end && value >= least && value <= most) return value;
    throw std::invalid_argument(name + " must be an integer from " + std::to_string(least) + " to " + std::to_string(most));
  }

  Random random(const string &name) const { return {uint64_t(integer(name, -MOST))}; }

  static Kind kindOf(const string &word) {
    for (int kind = 0; kind < KINDS; kind++) {
      if (word == KIND_NAMES[kind]) return Kind(kind);
    }
    throw std::invalid_argument("'" + word + "' is not read, write, sync, rename, create, truncate or delete");
  }

  unsigned kinds() const {
    unsigned bits = 0;
    std::istringstream words(text("calls") + ",");
    for (string word; getline(words, word, ',');) bits |= 1 << kindOf(word);
    return bits;
  }

  void print(const Json &json) const {
    puts(json.str().c_str());
    fflush(stdout);
  }

  void refuse(const string &why) const { print(Json().number("id", id).text("error", why)); }

  void answer(const Json &json = {}) const {
    if (trouble.empty()) print(Json().number("id", id).raw("answer", json.str()));
    else refuse(trouble);
  }
};

class Control {
  struct Waiter {
    Request request;
    int64_t trigger;
    double untilMs;
  };

  std::list<Waiter> waiters;
  int64_t drops = 0;

  static void sync(const Request &request) {
    if (disk.isCut) throw std::invalid_argument("the power is cut");
    caches.flushOpenFiles([=] {
      if (disk.isCut) return request.refuse("the power is cut");
      disk.syncAll();
      readBack.noteSetUp();
      request.answer();
    });
  }

  static Journal &journalOf(const Request &request) {
    for (Journal &journal : disk.journals) {
      if (!request.has("rules") || request.text("rules") == journal.rules.name) return journal;
    }
    throw std::invalid_argument("this disk does not follow the rules of " + request.text("rules"));
  }

  // Mapped pages are flushed first, so that they count as dropped and cannot arrive afterwards.
  void drop(const Request &request) {
    std::optional<Random> tearing;
    if (request.has("tornSeed")) tearing = request.random("tornSeed");
    Journal *journal = &journalOf(request);
    gate.abandonCalls();
    caches.flushOpenFiles([=, this] {
      PowerLoss loss(*journal, tearing, gate.lastCalls.changes());
      Json report = loss.report().list("lastCalls", gate.lastCalls.take(loss.fates));
      drops++;
      readBack.notePowerLoss();
      disk.isCut = false;
      caches.invalidate([](const Ref &) { return true; }, loss.staleEntries, [request, report] { request.answer(report); });
    });
  }

  static void addRule(const Request &request, Effect effect, unsigned kinds, int64_t amount) {
    Rule rule{request.integer("fault", 0), effect, kinds, request.text("glob"), amount, request.integer("ppm", 1, MILLION, MILLION)};
    gate.rules.push_back(rule);
    gate.affected[rule.fault];
    // Cached pages would hide a fault of reads. A real kernel may evict them at any time.
    if (kinds & 1 << READ) caches.flushOpenFiles([=] { request.answer(); });
    else request.answer();
  }

  static void reset(const Request &request) {
    if (request.has("fault")) gate.reset(request.integer("fault", 0));
    while (!request.has("fault") && !gate.rules.empty()) gate.reset(gate.rules.back().fault);
    request.answer();
  }

  static void damage(const Request &request) {
    Random random = request.random("seed");
    int64_t bits = request.integer("bits", 1, 1000, 1), lastBytes = request.integer("lastBytes", 1, MOST, MOST);
    int64_t bytes = request.integer("bytes", 1, MOST, 0);
    Ref file = pickVictim(request.text("glob"), request.text("newest") == "true", random);
    if (!file) return request.answer();
    Content &content = *file->content;
    Json json = Json().text("path", file->path()).number("size", content.size);
    bool flips = request.command == "flip";
    std::vector<string> offsets;
    for (off_t offset : flips ? flipBits(content, bits, lastBytes, random) : std::set{shorten(content, bytes, random)}) {
      offsets.push_back(std::to_string(offset));
    }
    Json answer = Json().raw("damage", json.list("offsets", offsets).str());
    // The kernel drops a file's pages whenever it is opened, but would keep its size.
    if (flips) request.answer(answer);
    else caches.invalidate([&](const Ref &inode) { return inode == file; }, {}, [=] { request.answer(answer); });
  }

  Json stats() const {
    Json calls, unsynced;
    for (int kind = 0; kind < KINDS; kind++) calls.number(KIND_NAMES[kind], gate.calls[kind]);
    int64_t files = 0, names = 0;
    const Journal &journal = disk.journals.front();
    for (const Ref &file : journal.dirtyFiles.all()) files += journal.versionOf(file).differs();
    for (const Ref &inode : journal.changedInodes()) names += journal.stateOf(inode).entriesOnDisk.size();
    unsynced.number("files", files).number("bytes", journal.totals().unsyncedBytes).number("names", names);
    std::vector<string> faults;
    for (auto &[fault, counts] : gate.affected) {
      bool isSet = std::any_of(gate.rules.begin(), gate.rules.end(), [id = fault](const Rule &rule) { return rule.fault == id; });
      Json json = Json().number("fault", fault).flag("isSet", isSet).number("delayed", counts[SLOW]).number("failed", counts[FAIL]);
      faults.push_back(json.number("lied", counts[LIE]).number("refused", counts[FULL]).str());
    }
    Json json = Json().raw("launcher", launcherCalls.report().str()).flag("hasReadBack", readBack.hasHappened);
    return json.raw("calls", calls.str()).raw("unsynced", unsynced.str()).flag("isCut", disk.isCut).number("drops", drops).list("faults", faults);
  }

  static void watch(const Request &request) {
    string when = request.text("hold");
    if (!when.empty() && when != "before" && when != "after") throw std::invalid_argument("hold must be before or after");
    Hold hold = when.empty() ? NO_HOLD : when == "before" ? BEFORE : AFTER;
    Trigger trigger{.kind = Request::kindOf(request.text("call")),
                    .glob = request.text("glob"),
                    .to = request.text("to"),
                    .isKind = request.text("isKind") == "true",
                    .later = request.has("later") ? std::optional(Request::kindOf(request.text("later"))) : std::nullopt,
                    .of = request.text("of"),
                    .nth = request.integer("nth", 1, MOST, 1),
                    .hold = hold,
                    .holdMs = double(request.integer("holdMs", 1, MOST, 10000)),
                    .stopsDisk = request.text("stopsDisk") == "true"};
    if (!gate.triggers.emplace(request.integer("trigger", 0), trigger).second) throw std::invalid_argument("this trigger is already set");
    request.answer();
  }

  static void failHeld(const Request &request) {
    string error = request.text("error");
    if (error != "EIO" && error != "ENOSPC") throw std::invalid_argument("error must be EIO or ENOSPC");
    const Call *call = gate.failHeld(request.integer("trigger", 0), request.integer("fault", 0), error == "EIO" ? EIO : ENOSPC);
    if (!call) return request.answer();
    request.answer(Json().raw("failed", Json().text("call", KIND_NAMES[call->kind]).text("path", call->paths.back()).str()));
  }

  void wait(const Request &request) {
    int64_t trigger = request.integer("trigger", 0);
    if (!gate.triggers.contains(trigger)) throw std::invalid_argument("this trigger is not set");
    waiters.push_back({request, trigger, nowMs() + request.integer("timeoutMs", 0, 15000)});
  }

  static Json stateOf(int64_t id) {
    const Trigger &trigger = gate.triggers.at(id);
    Json json = Json().number("seen", trigger.seen);
    if (!trigger.hasFired()) return json;
    Json fired = Json().text("path", trigger.firedAt).flag("isHeld", gate.isHolding(id));
    if (trigger.later) fired.raw("rank", Json().text("of", trigger.lastKind).number("nth", trigger.seenByKind.at(trigger.lastKind)).str());
    json.raw("fired", fired.str());
    return json;
  }

  void release(const Request &request) {
    int64_t trigger = request.integer("trigger", 0);
    for (const Waiter &waiter : waiters) {
      if (waiter.trigger == trigger) waiter.request.answer(stateOf(trigger));
    }
    waiters.remove_if([&](const Waiter &waiter) { return waiter.trigger == trigger; });
    gate.release(trigger);
    request.answer();
  }

  void dispatch(const Request &request) {
    const string &command = request.command;
    if (command == "sync") sync(request);
    else if (command == "cut") gate.cutPower(), request.answer();
    else if (command == "killing") gate.isKilling = request.text("now") == "true", gate.endLife(), request.answer();
    else if (command == "drop") drop(request);
    else if (command == "slow") addRule(request, SLOW, request.kinds(), request.integer("delayUs", 1));
    else if (command == "fail") addRule(request, FAIL, request.kinds(), request.integer("count", 1, MOST, MOST));
    else if (command == "lie") addRule(request, LIE, 1 << SYNC, 1);
    else if (command == "full") addRule(request, FULL, 0, 1);
    else if (command == "flip" || command == "shorten") damage(request);
    else if (command == "reset") reset(request);
    else if (command == "stats") request.answer(stats());
    else if (command == "watch") watch(request);
    else if (command == "fail-held") failHeld(request);
    else if (command == "changes") request.answer(gate.seenCalls.report());
    else if (command == "wait") wait(request);
    else if (command == "release") release(request);
    else throw std::invalid_argument("there is no such command");
  }

 public:
  void obey(const string &line) {
    Request request(line);
    try {
      dispatch(request);
    } catch (const std::invalid_argument &mistake) {
      request.refuse(request.command + ": " + mistake.what());
    }
  }

  // Answers the waiters that are due, and returns when the next one will be.
  double tick(double now) {
    double due = NEVER;
    for (auto waiter = waiters.begin(); waiter != waiters.end();) {
      // A call that is held afterwards may still be in a delay, and has then not taken effect.
      bool isReady = gate.triggers.at(waiter->trigger).hasFired() && !gate.isAboutToHold(waiter->trigger);
      if (isReady || now >= waiter->untilMs) {
        waiter->request.answer(stateOf(waiter->trigger));
        waiter = waiters.erase(waiter);
      } else {
        due = std::min(due, waiter++->untilMs);
      }
    }
    return due;
  }
};
