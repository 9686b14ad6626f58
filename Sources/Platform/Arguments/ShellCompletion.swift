/// Shells with support for completion scripts.
public enum Shell: String, Sendable, CaseIterable { case bash, zsh, fish }

extension Command {
  /// A script that completes commands, options and values of this program in `shell`.
  ///
  /// The script calls `PROGRAM __complete WORD ...`, which prints one candidate per line for the last word, or `:files`
  /// or `:directories` to let the shell complete those.
  public func completionScript(for shell: Shell) -> String {
    switch shell {
    case .bash:
      """
      _\(name)_complete() {
        local current="${COMP_WORDS[COMP_CWORD]}" candidates word previous=
        # An alias is no program, and its options may select what the names are taken from.
        local words=("${COMP_WORDS[0]}")
        [[ -z ${BASH_ALIASES[${COMP_WORDS[0]}]-} ]] || read -ra words <<<"${BASH_ALIASES[${COMP_WORDS[0]}]}"
        # Bash splits words at = and :. They are joined again, except that --option=value becomes two words.
        for word in "${COMP_WORDS[@]:1:COMP_CWORD}"; do
          if [[ $word == = && $previous == --* ]]; then
            words+=("")
          elif [[ $word == [=:] || $previous == [=:] ]]; then
            words[-1]+=$word
          else
            words+=("$word")
          fi
          previous=$word
        done
        # Bash replaces only what follows the last of those characters.
        [[ $current != [=:] ]] || current=
        local typed="${words[-1]}"
        candidates=$("${words[0]}" __complete "${words[@]:1}" 2>/dev/null)
        case "$candidates" in
          :files) compopt -o default; COMPREPLY=() ;;
          :directories) compopt -o dirnames; COMPREPLY=() ;;
          *)
            # Not `compgen -W`, which expands and executes its words.
            local candidate
            COMPREPLY=()
            while IFS= read -r candidate; do
              [[ -n $candidate && $candidate == "$typed"* ]] || continue
              COMPREPLY+=("$(printf '%q' "$current${candidate#"$typed"}")")
            done <<<"$candidates"
            ;;
        esac
      }
      complete -F _\(name)_complete \(name)

      """
    case .zsh:
      """
      #compdef \(name)
      _\(name)() {
        local -a candidates
        candidates=("${(@f)$("${words[1]}" __complete "${(@)words[2,$CURRENT]}" 2>/dev/null)}")
        case "${candidates[1]}" in
          :files) _files ;;
          :directories) _files -/ ;;
          *) compadd -a candidates ;;
        esac
      }
      # When autoloaded from $fpath, this file is the first call of the function.
      if [ "${funcstack[1]}" = _\(name) ]; then _\(name) "$@"; else compdef _\(name) \(name); fi

      """
    case .fish:
      """
      function __\(name)_complete
        set -l words (commandline -opc) (commandline -ct)
        set -l candidates ($words[1] __complete $words[2..-1] 2>/dev/null)
        switch "$candidates[1]"
          case ':files'
            __fish_complete_path (commandline -ct)
          case ':directories'
            __fish_complete_directories (commandline -ct)
          case '*'
            printf '%s\\n' $candidates
        end
      end
      complete -c \(name) -f -a '(__\(name)_complete)'

      """
    }
  }

  /// Completion candidates for the last of `words`.
  ///
  /// - Parameter dynamic: returns candidates for ``Completion/dynamic(_:)``, given its name and the operands before the
  ///   word.
  public func completions(
    for words: [String], dynamic: (_ source: String, _ operands: [String]) async -> [String]
  ) async -> [String] {
    var command = self
    var options = self.options
    var operands: [String] = []
    var pending: Option?
    for word in words.dropLast() {
      if pending != nil {
        pending = nil
      } else if word.hasPrefix("-") {
        let option = options.first { $0.names.map { "--" + $0 }.contains(word) || $0.short.map { "-\($0)" } == word }
        if let option, option.kind != .flag { pending = option }
      } else if operands.isEmpty, let next = command.subcommand(word) {
        command = next
        options += next.options
      } else {
        operands.append(word)
      }
    }
    let current = words.last ?? ""
    let candidates: [String]
    if let pending {
      candidates = await Command.offers(pending.completion, operands, dynamic)
    } else if current.hasPrefix("-") {
      candidates = (options + [Command.helpOption]).map { "--\($0.name)" }
    } else if !command.subcommands.isEmpty {
      candidates = command.subcommands.filter { !$0.isHidden }.map(\.name)
    } else if let operand = command.operands.dropFirst(operands.count).first ?? command.operands.last {
      candidates = await Command.offers(operand.completion, operands, dynamic)
    } else {
      candidates = []
    }
    return candidates.filter { $0.hasPrefix(":") || $0.hasPrefix(current) }
  }

  private static func offers(
    _ completion: Completion, _ operands: [String], _ dynamic: (String, [String]) async -> [String]
  ) async -> [String] {
    switch completion {
    case .none: []
    case .files: [":files"]
    case .directories: [":directories"]
    case .words(let words): words
    case .dynamic(let source):
      // External names: printed one per line, and must not be mistaken for a directive of the script.
      await dynamic(source, operands).filter { name in
        !name.hasPrefix(":") && !name.unicodeScalars.contains { $0.properties.generalCategory == .control }
      }
    }
  }
}
