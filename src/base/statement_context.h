// StatementContext: the SQL statement that the current thread is working on.
//
// It lets a failure end the statement instead of the process, and a crash report name the
// statement. A session creates one in the coroutine that serves a client's message. The context
// follows that coroutine from thread to thread, because every awaiter that suspends holds a Pause.
// Coroutines that are started in a TaskScope do not inherit it.
#pragma once

#include <stdexcept>
#include <string>
#include <utility>

namespace steno {

class MemoryPool;

class StatementContext {
 public:
  // Returns null if the thread is not working on a statement.
  static StatementContext* Current() { return current_; }

  // Returns key=value pairs for the log, without the statement's constants.
  virtual std::string Describe() const = 0;
  // Throws a StatementFault if the statement was cancelled or has timed out.
  virtual void ThrowIfCancelled() const = 0;
  // The pool that its values count against; null if there is no limit.
  MemoryPool* memory() const { return memory_; }

  // Takes the context off the thread, and puts it on the thread that destroys the Pause.
  class Pause {
   public:
    Pause() : paused_(std::exchange(current_, nullptr)) {}
    ~Pause() { current_ = paused_; }
    Pause(const Pause&) = delete;

   private:
    StatementContext* const paused_;
  };

 protected:
  explicit StatementContext(MemoryPool* memory)
      : memory_(memory), outer_(std::exchange(current_, this)) {}
  ~StatementContext() {
    if (current_ == this) current_ = outer_;
  }
  StatementContext(const StatementContext&) = delete;

 private:
  static constinit inline thread_local StatementContext* current_ = nullptr;

  MemoryPool* const memory_;
  StatementContext* const outer_;
};

// Base of the exceptions that end a statement. Only SQL code throws them, and the innermost
// coroutine that returns a SqlResult converts them to an error (runtime/task.h).
struct StatementFault {};

// A CHECK failed in SQL code. It has been logged.
struct CheckError : std::logic_error, StatementFault {
  using std::logic_error::logic_error;
};

}  // namespace steno
