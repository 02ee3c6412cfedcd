#include "sql/changes/pgoutput_reader.h"

#include "sql/types/errors.h"
#include "sql/types/wire_bytes.h"

namespace steno::sql {
namespace {

std::string ReadCString(WireReader& in) {
  std::string text;
  for (char c = 0; (c = static_cast<char>(in.Int8())) != 0;) text += c;
  return text;
}

void ReadRemoteRelation(WireReader& in, RemoteRelation* relation) {
  relation->schema = ReadCString(in);
  relation->name = ReadCString(in);
  relation->full_identity = in.Int8() == 'f';
  for (int left = in.Int16(); left > 0 && !in.failed(); --left) {
    RemoteRelation::Column& column = relation->columns.emplace_back();
    column.is_key = (in.Int8() & 1) != 0;
    column.name = ReadCString(in);
    in.Int64();  // the type and its modifier
  }
}

bool ReadRemoteRow(WireReader& in, RemoteRow* row) {
  for (int left = in.Int16(); left > 0; --left) {
    const int8_t kind = in.Int8();
    row->emplace_back().unchanged = kind == 'u';
    if (kind == 'u' || kind == 'n') continue;
    std::string_view text;
    if (kind != 't' || !in.Bytes(static_cast<uint32_t>(in.Int32()), &text)) return false;
    row->back().text = text;
  }
  return true;
}

bool ReadRowMessage(WireReader& in, PgoutputMessage* message) {
  message->relations.push_back(in.Int32());
  int8_t kind = in.Int8();
  if (message->type != 'I' && (kind == 'K' || kind == 'O')) {
    if (!ReadRemoteRow(in, &message->old_row.emplace())) return false;
    if (message->type == 'D') return true;
    kind = in.Int8();
  }
  return message->type != 'D' && kind == 'N' && ReadRemoteRow(in, &message->new_row);
}

}  // namespace

SqlResult<PgoutputMessage> ReadPgoutput(std::string_view bytes) {
  WireReader in(bytes);
  PgoutputMessage message;
  message.type = static_cast<char>(in.Int8());
  bool valid = true;
  if (message.type == 'B') {
    message.lsn = in.Int64();
    message.commit_time = in.Int64();
  } else if (message.type == 'C') {
    in.Int8();
    in.Int64();
    message.lsn = in.Int64();
    message.commit_time = in.Int64();
  } else if (message.type == 'R') {
    message.relations.push_back(in.Int32());
    ReadRemoteRelation(in, &message.relation);
  } else if (message.type == 'T') {
    int32_t left = in.Int32();
    message.restart_identity = (in.Int8() & 2) != 0;
    for (; left > 0 && !in.failed(); --left) message.relations.push_back(in.Int32());
  } else if (message.type == 'I' || message.type == 'U' || message.type == 'D') {
    valid = ReadRowMessage(in, &message);
  } else {
    valid = message.type == 'O' || message.type == 'Y';
  }
  if (valid && !in.failed()) return message;
  return errors::Make(sqlstate::kProtocolViolation, "invalid logical replication message");
}

}  // namespace steno::sql
